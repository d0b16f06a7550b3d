# The guard of a command, which outlives all other processes that highlander starts. It reads orders from standard input,
# one a line, and answers on standard output. It kills the command when the input ends without "done", or when the last
# deadline passes. It then kills every process with the cookie in HIGHLANDER_GUARD or the mark in its limits, and every
# process in the command's control group or process id namespace, until none is left. The "wrapper" is highlander itself.
# An agent adds a suffix to the cookie for each run. The order "runs" lists the suffixes that count, as in "-7-|-9-".
#
# It writes no file, so it works on a read-only file system.
# It needs a POSIX shell, grep -z, and sleep with fractions. Times are hundredths of a second of
# /proc/uptime, a clock that goes on while the machine is suspended.
#
# A shell ends when it can't start a process, and a command may have taken all that there may be. So "command eval" starts
# them: it ends in the place of the shell. Some shells read no further line of this script after that, so the rest is in
# functions.
#
# shellcheck shell=sh
# shellcheck disable=SC2317 # ShellCheck does not see the calls in "command eval"
trap '' HUP INT QUIT TERM TSTP TTIN TTOU PIPE ALRM USR1 USR2
cd /
set -f

# Sets now to the uptime. In an LXC container it may have one decimal, or none.
now() {
  if read -r now _ </proc/uptime; then
    now_decimals=${now#"${now%%.*}"}
    now_decimals=${now_decimals#.}00
    now=${now%%.*}${now_decimals%"${now_decimals#??}"}
  else
    now=999999999999999 # nobody knows whether the command may still run
  fi
  while :; do
    case $now in
    0?*) now=${now#0} ;;
    *) break ;;
    esac
  done
}

# Sleeps for $1 hundredths of a second. Fails if no process can be started for that, or if the sleep is killed.
nap() {
  # shellcheck disable=SC2034 # used in the eval
  nap_rest=0$(($1 % 100))
  command eval 'sleep "$(($1 / 100)).${nap_rest#"${nap_rest%??}"}" >/dev/null'
}

# Calls $1 with a pattern for all process ids, or for a tenth at a time if they overflow a command line. Run it in a
# subshell, because it exits if a tenth overflows too.
each() {
  set +f
  "$1" '[0-9]*'
  if [ $? -ge 126 ]; then
    for each_digit in 0 1 2 3 4 5 6 7 8 9; do
      "$1" "*$each_digit"
      if [ $? -ge 126 ]; then
        exit 1
      fi
    done
  fi
}

# shellcheck disable=SC2086 # $1 is a pattern
marked_of() {
  grep -lF -e "Max file locks            $mark" /proc/$1/limits
}

# shellcheck disable=SC2013,SC2086 # patterns, and paths without spaces
carriers_of() {
  carriers_threads=
  if [ -n "$mark" ]; then
    marked_of "$1"
  else
    for carriers_zombie in $(grep -lF ') Z ' /proc/$1/stat); do
      # Where only the main thread has ended, the others still show the environment.
      carriers_threads="$carriers_threads ${carriers_zombie%stat}task/*/environ"
    done
  fi
  grep -lzE -e "^HIGHLANDER_GUARD=.*$cookie${runs:+($runs)}" /proc/$1/environ $carriers_threads
}

# Whether a line of the file $2 has the text $1.
has() {
  while read -r has_line || [ -n "$has_line" ]; do
    case $has_line in
    *"$1"*) return 0 ;;
    esac
  done <"$2"
  return 1
}

# Whether the environment $1 has the cookie. A shell drops the bytes between the variables, so this is less exact than grep.
carries() {
  has "$cookie" "$1" || return 1
  IFS='|'
  # shellcheck disable=SC2086 # a list of suffixes
  set -- ${runs:-""}
  unset IFS
  for carries_run; do
    case $has_line in
    *HIGHLANDER_GUARD=*"$cookie$carries_run"*) return 0 ;;
    esac
  done
  return 1
}

# Sets carriers to files of all processes that have the cookie or the mark. Where no process can be started to look for them,
# this shell reads by itself, which takes longer.
find_carriers() {
  carriers=
  command eval 'carriers=$(each carriers_of; echo looked)'
  case $carriers in
  *looked)
    carriers=${carriers%looked}
    return
    ;;
  esac
  carriers=
  set +f
  for carrier in /proc/[0-9]*; do
    if carries "$carrier/environ" ||
      { [ -n "$mark" ] && has "Max file locks            $mark" "$carrier/limits"; }; then
      carriers="$carriers $carrier/limits"
    fi
  done
  set -f
}

# Reads status, because a process can forge a line of stat by a line break in its name.
# shellcheck disable=SC2086 # $1 is a pattern
with_parent() {
  grep -lx "PPid:[[:space:]]*$parent" /proc/$1/status
}

children_of() {
  parent=$1
  for child in $(each with_parent); do
    child=${child#/proc/}
    echo "${child%/status}"
  done
}

# Kills the marked processes, except the wrapper, which bears the mark too.
kill_marked() {
  all_marked=
  command eval 'all_marked=$(each marked_of)'
  for marked in $all_marked; do
    marked=${marked#/proc/}
    marked=${marked%/limits}
    if [ "$marked" != "$wrapper" ]; then
      kill -KILL "$marked"
    fi
  done
}

# The state is that of the main thread. The 18th field from there on is the number of threads: others may run on.
lives() {
  lives_rest=
  while read -r lives_line; do
    lives_rest=$lives_line # the fields follow the name, which may have line breaks
  done <"/proc/$1/stat"
  [ -n "$lives_rest" ] || return 1
  # shellcheck disable=SC2086 # a list of fields
  set -- ${lives_rest##*) }
  case $1 in
  [ZX]) [ "${18}" -gt 1 ] ;;
  esac
}

# Sets children to the child processes of $1. It prefers the kernel's list, because starting a tool costs time.
find_children() {
  children=
  if [ -e "/proc/$$/task/$$/children" ]; then
    set +f
    for children_list in /proc/"$1"/task/*/children; do
      children_more=
      read -r children_more <"$children_list"
      children="${children:+$children }$children_more"
    done
    set -f
  else
    command eval 'children=$(children_of "$1")'
  fi
}

# Adds $1 and its descendants to tree, parents first.
add_tree() {
  tree="$tree $1"
  find_children "$1"
  for tree_child in $children; do
    add_tree "$tree_child"
  done
}

populated() {
  while read -r populated_word populated_value; do
    if [ "$populated_word" = populated ]; then
      [ "$populated_value" = 1 ]
      return
    fi
  done <"$group/cgroup.events"
  return 1
}

# Kills the control group. The wrapper is in it while it starts the command, so it is moved out first.
kill_group() {
  if [ -z "$group" ] || ! populated; then
    return 1
  fi
  if [ -z "$started" ]; then
    while read -r member; do
      if [ "$member" = "$wrapper" ]; then
        echo "$wrapper" >"${group%/*}/cgroup.procs"
      fi
    done <"$group/cgroup.procs"
  fi
  echo 1 >"$group/cgroup.kill"
}

remove_group() {
  if [ -n "$group" ] && [ -d "$group" ] && ! rmdir "$group"; then
    find "$group" -depth -type d -exec rmdir '{}' ';' # with groups of the command's own
  fi
}

await_end() {
  while lives "$1"; do
    nap 1
  done
}

# In a namespace, the child of the command's process is the first one: all others die with it, and it is the last to go.
find_first() {
  if ! lives "$command"; then
    first= # its process id may be reused
  elif [ -z "$first" ]; then
    find_children "$command"
    first=$children
  fi
}

# Kills the command before any search, since it may write until it is dead. Its descendants are listed first only if no
# group or mark leads to them.
kill_command() {
  if [ -z "$command" ]; then
    return
  fi
  if [ -n "$namespace" ]; then
    find_first
    children=
    if [ -n "$first" ]; then
      find_children "$first" # they would write until the first one is gone
    fi
    tree="$children $command $first" # in this order, or unshare 2.38 would end with the status 1
  elif [ -n "$group$mark" ]; then
    tree=$command
  else
    tree=
    add_tree "$command"
    doomed="$doomed$tree"
  fi
  # shellcheck disable=SC2086 # a list of ids
  kill -KILL $tree
  command=
  if [ -n "$mark" ]; then
    kill_marked # the environment of a busy process can take long to read
  fi
}

# Kills until three passes in a row find nothing, because a process shows no environment during an exec. Without a group
# or a mark, it also kills the descendants of each process that it finds.
sweep() {
  kill_command
  kill_group
  sweep_empty=0
  sweep_passes=0
  while [ $sweep_empty -lt 3 ]; do
    sweep_pids=
    find_carriers
    for sweep_found in $carriers; do
      sweep_found=${sweep_found#/proc/}
      sweep_found=${sweep_found%%/*}
      if [ "$sweep_found" = "$wrapper" ] || ! lives "$sweep_found"; then
        continue # zombies keep the mark
      fi
      if [ -z "$group$mark" ]; then
        tree=
        add_tree "$sweep_found"
        sweep_pids="$sweep_pids$tree"
        doomed="$doomed$tree"
      else
        sweep_pids="$sweep_pids $sweep_found"
      fi
    done
    if [ -n "$sweep_pids" ]; then
      # shellcheck disable=SC2086 # a list of ids
      kill -KILL $sweep_pids
    fi
    if kill_group || [ -n "$sweep_pids" ]; then
      sweep_empty=0
      sweep_passes=$((sweep_passes + 1))
      if [ $sweep_passes -gt 20 ]; then
        nap $((sweep_passes < 200 ? 5 : 100)) # another user's process can't be killed, only waited for
      fi
    else
      sweep_empty=$((sweep_empty + 1))
    fi
  done
  # No pass finds the first process of a namespace, which dies last, or a killed child whose parent is dead.
  for sweep_last in $first $doomed; do
    await_end "$sweep_last"
  done
  doomed=
}

# Ends the timer $1, and its sleep first. An orphaned sleep would stay a zombie for ever where highlander is process 1 of
# a container. After a nap that was cut short, a timer has no child for a while.
end_timer() {
  end_tries=0
  while lives "$1"; do
    children=
    if [ -e "/proc/$$/task/$$/children" ] && [ $end_tries -lt 1000 ]; then
      find_children "$1"
    fi
    end_tries=$((end_tries + 1))
    end_child=
    for end_child in $children; do
      kill -KILL "$end_child"
    done
    if [ -z "$end_child" ]; then
      kill -KILL "$1"
    fi
  done
  wait "$1"
}

disarm() {
  if [ -n "$timer" ]; then
    end_timer "$timer"
    timer=
  fi
}

# Kills at the time $1, or as soon as both the guard and highlander are dead, because a reservation puts that time minutes
# ahead. The naps are short, since they stand still while the machine is suspended.
# shellcheck disable=SC2153 # the wrapper sets MARK, which ends with its process id
time_out() {
  while
    now
    [ "$now" -lt "$1" ] && { lives $$ || lives "${MARK##*-}"; }
  do
    rest=$(($1 - now))
    if ! nap $((rest < 200 ? rest : 200)); then
      rest=0
      while [ "$rest" -lt 500 ]; do # some milliseconds
        now
        rest=$((rest + 1))
      done
    fi
  done
  kill_command
  echo expired
  sweep
}

# Where no timer can be started, the earlier one stays, and the next order tries again.
arm() {
  armed=$timer
  timer=
  command eval 'time_out "$1" & timer=$!'
  if [ -z "$timer" ] && [ -n "$armed" ]; then
    timer=$armed
    return
  fi
  due=$1
  if [ -n "$armed" ]; then
    end_timer "$armed"
  fi
}

mark=
# shellcheck disable=SC2153 # the wrapper sets it
cookie=$MARK
case $(grep -lzE -e "^MARK=$cookie" /proc/$$/environ) in
/proc/*) ;;
*)
  echo "unable grep -z finds nothing in /proc/*/environ"
  exit 0
  ;;
esac
if ! nap 1; then
  echo "unable sleep takes no fractions of a second"
  exit 0
fi
if ! [ -r /proc/uptime ]; then
  echo "unable /proc/uptime can't be read"
  exit 0
fi
echo able

due='' timer='' command='' starting='' started='' group='' wrapper='' namespace='' first='' doomed='' runs=''
read -r cookie || exit 0

obey() {
  while read -r word value; do
    case $word in
    done)
      disarm
      remove_group
      exit 0
      ;;
    group)
      wrapper=${value%% *}
      group=${value#* }
      ;;
    mark)
      wrapper=${value%% *}
      mark=${value#* }
      ;;
    runs) runs=$value ;;
    namespace) namespace=yes ;;
    starting) starting=yes ;;
    started)
      starting=
      started=$value
      command=$value
      ;;
    ended)
      command=
      first=
      ;;
    esac
    if [ -n "$namespace" ] && [ -n "$command" ]; then
      find_first # now, since there is no time for it later
    fi
    if [ -n "$due" ] && now && [ "$now" -ge "$due" ]; then
      sweep # the deadline passed during a freeze
    elif [ "$word" = until ]; then
      arm "$value"
    elif [ "$word" = idle ]; then
      disarm # a timer outlives a killed guard until its deadline, so there must be none without a deadline
      due=
    elif [ -n "$due" ]; then
      arm "$due" # the timer has to know of the command, too
    fi
  done
}

# The orders have ended without "done".
strike() {
  if [ -n "$wrapper" ] && ! lives "$wrapper"; then
    wrapper= # its process id may be reused
  fi
  sweep
  if [ -n "$starting" ]; then
    # A program about to be started is not seen until it is.
    now
    end=$((now + 200))
    while [ "$now" -lt $end ]; do
      nap 2
      sweep
      now
    done
  fi
  disarm
  remove_group
}

obey; strike; exit
