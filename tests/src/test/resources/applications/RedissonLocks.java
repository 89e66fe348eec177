import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.client.RedisException;
import org.redisson.config.Config;

/// One client for each port in the arguments competes for each kind of lock. A holder prints
/// `held KIND PORT HOLDERS`.
class RedissonLocks {
    public static void main(String[] ports) throws Exception {
        var holders = List.of(new AtomicInteger(), new AtomicInteger(), new AtomicInteger());
        for (var port : ports) {
            var config = new Config();
            config.useSingleServer().setAddress("redis://127.0.0.1:" + port).setDatabase(8);
            // A lock whose reply was lost stays taken for this long: 30 s by default.
            config.setLockWatchdogTimeout(15_000);
            var client = Redisson.create(config);
            var locks = List.of(client.getLock("plain"), client.getFairLock("fair"),
                    client.getReadWriteLock("write").writeLock());
            for (var lock : locks) {
                var count = holders.get(locks.indexOf(lock));
                Thread.ofPlatform().start(() -> compete(lock, port, count));
            }
        }
        System.in.read();
        System.exit(0);
    }

    private static void compete(RLock lock, String port, AtomicInteger holders) {
        while (true) {
            try {
                if (!lock.tryLock(2, TimeUnit.SECONDS)) continue;
                int count = holders.incrementAndGet();
                System.out.println("held " + lock.getName() + " " + port + " " + count);
                Thread.sleep(10);
                holders.decrementAndGet();
                // An attempt that failed may have taken the lock, which is reentrant.
                while (lock.isHeldByCurrentThread())
                    lock.unlock();
                Thread.sleep(20);
            } catch (RedisException | IllegalMonitorStateException failed) {
                System.out.println("error " + failed);
            } catch (InterruptedException ended) {
                return;
            }
        }
    }
}
