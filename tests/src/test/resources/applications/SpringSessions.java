import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Scanner;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.dao.DataAccessException;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;
import org.springframework.session.data.redis.config.annotation.web.http.EnableRedisHttpSession;
import org.springframework.session.data.redis.config.annotation.web.http.EnableRedisIndexedHttpSession;
import org.springframework.session.events.SessionExpiredEvent;

/// One application for each port logs users in. Arguments: `plain` or `indexed`, and the ports.
/// It prints `saved PORT` for each session. After a line of input, every application looks for
/// every session that was saved, and an indexed one waits for the event of a session that expires.
class SpringSessions {
    private static final String USER = FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME;

    @Configuration(proxyBeanMethods = false)
    @EnableRedisHttpSession
    static class Plain {}

    @Configuration(proxyBeanMethods = false)
    @EnableRedisIndexedHttpSession
    static class Indexed {}

    private record Login(String id, String user) {}

    public static void main(String[] args) throws Exception {
        var ports = List.of(args).subList(1, args.length);
        var kind = args[0].equals("indexed") ? Indexed.class : Plain.class;
        var repositories = ports.stream().map(port -> start(kind, port)).toList();
        var logins = new ArrayList<Login>();
        for (int turn = 0; System.in.available() == 0; turn++) {
            try {
                logins.add(logIn(repositories.get(turn % ports.size()), "user-" + turn));
                System.out.println("saved " + ports.get(turn % ports.size()));
            } catch (DataAccessException | IllegalStateException failed) {
                System.out.println("error " + failed + " " + failed.getCause());
            }
        }
        for (var repository : repositories)
            logins.forEach(login -> check(repository, login));
        var brief = repositories.getLast().createSession();
        brief.setMaxInactiveInterval(Duration.ofSeconds(1));
        repositories.getLast().save(brief);
        System.out.println("checked");
        new Scanner(System.in).forEachRemaining(_ -> {});
        System.exit(0);
    }

    @SuppressWarnings("unchecked")
    private static SessionRepository<Session> start(Class<?> kind, String port) {
        var server = new RedisStandaloneConfiguration("127.0.0.1", Integer.parseInt(port));
        server.setDatabase(9);
        var context = new AnnotationConfigApplicationContext();
        context.registerBean(LettuceConnectionFactory.class,
                () -> new LettuceConnectionFactory(server));
        context.register(kind);
        context.addApplicationListener((ApplicationListener<?>) event -> {
            if (event instanceof SessionExpiredEvent) System.out.println("expired " + port);
        });
        context.refresh();
        return context.getBean(SessionRepository.class);
    }

    /// Changes the session's ID, as Spring Security does at a login.
    private static Login logIn(SessionRepository<Session> repository, String user) {
        var session = repository.createSession();
        repository.save(session);
        session.changeSessionId();
        session.setAttribute(USER, user);
        repository.save(session);
        return new Login(session.getId(), user);
    }

    private static void check(SessionRepository<Session> repository, Login login) {
        var session = repository.findById(login.id());
        boolean found = session != null && login.user().equals(session.getAttribute(USER));
        if (repository instanceof FindByIndexNameSessionRepository<?> index)
            found &= index.findByPrincipalName(login.user()).containsKey(login.id());
        if (!found) System.out.println("lost " + login);
    }
}
