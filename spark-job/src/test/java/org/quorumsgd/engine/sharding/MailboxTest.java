package org.quorumsgd.engine.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.spark.rpc.RpcAddress;
import org.apache.spark.rpc.RpcCallContext;
import org.junit.jupiter.api.Test;

final class MailboxTest {
    private static final Order ORDER = new Order(new byte[0], new byte[0]);

    private final Mailbox mailbox = new Mailbox("");

    /** Of an executor that Spark has given up while it still runs. */
    @Test
    void aLateAnswerOfAnEarlierAttemptIsNotTakenForTheNextOrder() {
        Attempt earlier = new Attempt();
        Attempt later = new Attempt();
        CompletableFuture<byte[]> first = mailbox.post(ORDER).orElseThrow();
        mailbox.asked(earlier, Mailbox.NO_ORDER, new byte[0]);
        mailbox.asked(later, Mailbox.NO_ORDER, new byte[0]);
        mailbox.asked(later, 1, new byte[] {1});
        CompletableFuture<byte[]> second = mailbox.post(ORDER).orElseThrow();

        mailbox.asked(earlier, 1, new byte[] {2});

        assertThat(first.join()).containsExactly(1);
        assertThat(second).isNotDone();
        assertThat(List.of(earlier.told, later.told)).containsOnly(List.of(1, 2));
    }

    @Test
    void aTaskWithWorkIsNotToldToEnd() {
        Attempt task = new Attempt();
        assertThat(mailbox.closeIfIdle()).isFalse();
        assertThat(mailbox.post(ORDER)).isPresent();
        mailbox.asked(task, Mailbox.NO_ORDER, new byte[0]);
        assertThat(mailbox.closeIfIdle()).isFalse();

        mailbox.asked(task, 1, new byte[0]);

        assertThat(mailbox.closeIfIdle()).isTrue();
        assertThat(task.told).containsExactly(1, "end");
        assertThat(mailbox.post(ORDER)).isEmpty();
    }

    private static final class Attempt implements RpcCallContext {
        private final List<Object> told = new ArrayList<>();

        @Override
        public void reply(Object message) {
            Object[] order = (Object[]) message;
            told.add(order.length == 0 ? "end" : order[0]);
        }

        @Override
        public void sendFailure(Throwable failure) {
            throw new AssertionError(failure);
        }

        @Override
        public RpcAddress senderAddress() {
            return new RpcAddress("localhost", 0);
        }
    }
}
