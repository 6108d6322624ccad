// Rewrites the results in the tables that are given as arguments. See README.md.
import com.nimbusds.jose.*;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.*;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.sun.net.httpserver.HttpServer;
import io.strimzi.kafka.oauth.server.JaasServerOauthValidatorCallbackHandler;
import java.net.InetSocketAddress;
import java.nio.file.*;
import java.util.*;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.oauthbearer.*;

public class Record {
    public static void main(String[] tables) throws Exception {
        RSAKey key = new RSAKeyGenerator(2048).keyID("k").keyUse(KeyUse.SIGNATURE).generate();
        HttpServer provider = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        provider.createContext("/", exchange -> {
            byte[] body = new JWKSet(key).toString().getBytes();
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.getResponseHeaders().add("Connection", "close");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        provider.start();
        String keys = "http://127.0.0.1:" + provider.getAddress().getPort() + "/keys";
        try {
            for (String table : tables) record(Path.of(table), key, keys);
        } finally {
            provider.stop(0);
        }
        System.exit(0);  // the handlers have threads
    }

    static void record(Path table, RSAKey key, String keys) throws Exception {
        List<String> lines = new ArrayList<>(), tokens = new ArrayList<>();
        for (String line : Files.readAllLines(table)) {
            if (line.isEmpty()) {
                tokens.clear();
            } else if (line.startsWith("{")) {
                tokens.add(sign(line, key));
            } else if (!line.startsWith("#")) {
                String row = line.substring(line.indexOf(' ') + 1);
                line = results(options(row, keys), tokens) + " " + row;
            }
            lines.add(line);
        }
        Files.write(table, lines);
    }

    static String sign(String claims, RSAKey key) throws Exception {
        String body = "{\"sub\":\"ann\",\"exp\":4000000000" + (claims.equals("{}") ? "" : ",") + claims.substring(1);
        var token = new JWSObject(new JWSHeader.Builder(JWSAlgorithm.RS256).keyID("k").build(), new Payload(body));
        token.sign(new RSASSASigner(key));
        return token.serialize();
    }

    static Map<String, String> options(String row, String keys) {
        Map<String, String> options = new HashMap<>(Map.of("oauth.jwks.endpoint.uri", keys));
        if (row.startsWith("oauth.")) {
            for (String option : row.split(" ")) options.put(option.split("=")[0], option.split("\"", -1)[1]);
        } else {
            options.putAll(Map.of("oauth.custom.claim.check", row, "oauth.check.issuer", "false",
                                  "oauth.check.access.token.type", "false"));
        }
        return options;
    }

    static String results(Map<String, String> options, List<String> tokens) {
        var handler = new JaasServerOauthValidatorCallbackHandler();
        try {
            var flag = AppConfigurationEntry.LoginModuleControlFlag.REQUIRED;
            var module = new AppConfigurationEntry(OAuthBearerLoginModule.class.getName(), flag, options);
            handler.configure(Map.of(), "OAUTHBEARER", List.of(module));
        } catch (RuntimeException invalid) {
            return "!".repeat(tokens.size());
        }
        StringBuilder results = new StringBuilder();
        for (String token : tokens) {
            var callback = new OAuthBearerValidatorCallback(token);
            try {
                handler.handle(new Callback[] {callback});
                results.append(callback.token() == null ? '-' : '+');
            } catch (Exception rejected) {
                results.append('-');
            }
        }
        return results.toString();
    }
}
