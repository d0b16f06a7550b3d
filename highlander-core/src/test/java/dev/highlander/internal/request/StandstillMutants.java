package dev.highlander.internal.request;

import dev.highlander.Standstill;
import dev.highlander.internal.request.StandstillMessage.Begin;
import dev.highlander.internal.request.StandstillMessage.Change;
import dev.highlander.internal.request.StandstillMessage.End;
import dev.highlander.internal.request.StandstillMessage.Roll;
import dev.highlander.internal.request.StandstillSim.Mode;
import dev.highlander.internal.shared.Gossip;
import dev.highlander.internal.shared.NotesInMemory;
import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.internal.shared.Stamp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Plausible mistakes in the machine, in its records and in the store, one rule dropped in each. */
enum StandstillMutants implements StandstillSim.Parts {
    READS_ONLY_WHEN_ASKED(Mode.STORE),
    ANSWERS_WITHOUT_READING(Mode.STORE),
    WAITS_FOR_A_READ_FOR_EVER(Mode.STORE),
    TAKES_A_FAILED_READ_FOR_EMPTY(Mode.STORE),
    STARTS_WITHOUT_ASKING(Mode.NO_STORE),
    TAKES_A_MISSING_TABLE_FOR_A_STORE(Mode.NO_TABLE),
    LETS_A_TEXT_END_A_STORED_STANDSTILL(Mode.STORE_UNUSED_BY_SOME),
    OBEYS_ONLY_THE_STORE(Mode.STORE_UNUSED_BY_SOME),
    KEEPS_WHAT_THE_STORE_HAS_REPLACED(Mode.STORE_UNUSED_BY_SOME),
    TAKES_A_DRAIN_FROM_OTHER_NODES(Mode.NO_STORE),
    BELIEVES_NO_CLAIM(Mode.STORE),
    BELIEVES_A_CLAIM_DESPITE_A_READ(Mode.STORE_EDITED_BY_HAND),
    REFUTES_NO_CLAIM(Mode.STORE_EDITED_BY_HAND),
    WRITES_WITHOUT_COMPARING(Mode.STORE);

    private final Mode mode;

    StandstillMutants(Mode mode) {
        this.mode = mode;
    }

    /** The mode in which the simulation must find this mistake. */
    Mode mode() {
        return mode;
    }

    @Override
    public StandstillMachine machine(String id, List<String> names, boolean hasNotes, long answerNanos) {
        return new Machine(this, new Records(this, names, gossip(id)), hasNotes, answerNanos);
    }

    @Override
    public NotesInMemory notes() {
        return new NotesInMemory() {
            @Override
            protected boolean isStill(String id, String expected) {
                return StandstillMutants.this == WRITES_WITHOUT_COMPARING || super.isStill(id, expected);
            }
        };
    }

    private static final class Machine extends StandstillMachine {
        private final StandstillMutants mistake;
        private boolean seemsStored;

        Machine(StandstillMutants mistake, StandstillRecords records, boolean hasNotes, long answerNanos) {
            super(records, hasNotes, answerNanos);
            this.mistake = mistake;
        }

        @Override
        long nextRead(long now) {
            return mistake == READS_ONLY_WHEN_ASKED ? Long.MAX_VALUE : super.nextRead(now);
        }

        @Override
        long endOfTimeout(long now) {
            return mistake == WAITS_FOR_A_READ_FOR_EVER ? Long.MAX_VALUE - 1 : super.endOfTimeout(now);
        }

        @Override
        List<Action> hear(String text, long now) {
            List<Action> actions = new ArrayList<>(super.hear(text, now));
            for (StandstillMessage each : StandstillMessage.parse(text)) {
                if (mistake == ANSWERS_WITHOUT_READING && each instanceof Roll) {
                    actions.add(new Action.Answer(each));
                }
            }
            return actions;
        }

        @Override
        List<Action> read(List<SharedRecord> stored, long now) {
            seemsStored = mistake == TAKES_A_MISSING_TABLE_FOR_A_STORE;
            return super.read(stored, now);
        }

        @Override
        List<Action> loaded(long number, boolean isThere, long now) {
            seemsStored = false;
            return super.loaded(number, isThere, now);
        }

        @Override
        List<Action> failed(long number, String why, long now) {
            List<Action> actions = new ArrayList<>(super.failed(number, why, now));
            if (mistake == TAKES_A_FAILED_READ_FOR_EMPTY) {
                actions.addAll(read(List.of(), now));
            }
            return actions;
        }

        @Override
        boolean isInformed(long now) {
            return mistake == STARTS_WITHOUT_ASKING || seemsStored || super.isInformed(now);
        }
    }

    private static final class Records extends StandstillRecords {
        private final StandstillMutants mistake;

        Records(StandstillMutants mistake, List<String> names, Gossip gossip) {
            super(names, gossip);
            this.mistake = mistake;
        }

        @Override
        void hear(Change change, Stamp stamp, boolean hasRead, long now) {
            boolean claims = change instanceof Begin begin && begin.what().lasting();
            if (!(mistake == OBEYS_ONLY_THE_STORE && hasRead) && !(mistake == BELIEVES_NO_CLAIM && claims)) {
                super.hear(change, stamp, hasRead && !(mistake == BELIEVES_A_CLAIM_DESPITE_A_READ && claims), now);
            }
        }

        @Override
        void copy(SharedRecord record, long now) {
            super.copy(record, now);
            if (mistake == TAKES_A_DRAIN_FROM_OTHER_NODES) {
                bind(record);
            }
        }

        @Override
        void refute(List<SharedRecord> claims, long now) {
            if (mistake != REFUTES_NO_CLAIM) {
                super.refute(claims, now);
            }
        }

        @Override
        boolean isReplaced(SharedRecord record) {
            return mistake != KEEPS_WHAT_THE_STORE_HAS_REPLACED && super.isReplaced(record);
        }

        @Override
        KnownStandstills inForce(boolean canRead) {
            KnownStandstills right = super.inForce(canRead && mistake != BELIEVES_A_CLAIM_DESPITE_A_READ);
            Map<String, Standstill> all = new HashMap<>(right.byId());
            for (SharedRecord each : remembered()) {
                if (mistake == LETS_A_TEXT_END_A_STORED_STANDSTILL
                        && Change.in(each).orElse(null) instanceof End) {
                    all.remove(each.name());
                }
            }
            return new KnownStandstills(all, right.unreadable());
        }
    }
}
