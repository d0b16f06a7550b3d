package dev.highlander.handover;

import dev.highlander.Term;
import dev.highlander.Transition;
import dev.highlander.drills.Job;
import dev.highlander.drills.LineLog;
import dev.highlander.drills.NodeArguments;
import dev.highlander.drills.StageLog;
import dev.highlander.lock.Locks;
import dev.highlander.spring.ClusterSingleton;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.event.EventListener;
import org.springframework.context.support.GenericApplicationContext;

/** An application with a web server, a pool of connections and one singleton. */
@SpringBootApplication
class SpringNode {
    private final StageLog stages;
    private final Job job;

    SpringNode(NodeArguments arguments) {
        LineLog log = new LineLog(arguments.log());
        this.stages = new StageLog(log);
        this.job = new Job(log, arguments.period());
    }

    public static void main(String[] args) {
        NodeArguments arguments = NodeArguments.parse(args);
        SpringApplication application = new SpringApplication(SpringNode.class);
        application.addInitializers(
                context -> ((GenericApplicationContext) context).registerBean(NodeArguments.class, () -> arguments));
        application.run(
                "--highlander.node=" + arguments.name(),
                "--highlander.lease=" + arguments.lease().length().toMillis() + "ms",
                "--spring.datasource.url=" + arguments.url(),
                "--server.port=0");
    }

    @ClusterSingleton("job")
    void work(Term term) {
        job.run(term.token());
    }

    @EventListener
    void on(Transition transition) {
        stages.tell(transition);
    }

    @EventListener
    void on(ApplicationReadyEvent ready) {
        Locks locks = ready.getApplicationContext().getBean(Locks.class);
        var unused = locks.listen(stages::tell);
        stages.tell(locks.condition());
    }
}
