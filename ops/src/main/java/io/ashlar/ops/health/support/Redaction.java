package io.ashlar.ops.health.support;

import io.ashlar.ops.json.Json;
import java.io.StringWriter;
import java.util.Objects;
import java.util.regex.Pattern;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** Removes text that has the form of a secret. */
final class Redaction {

    private static final String REMOVED = "[removed]";

    private static final Pattern SECRET =
            Pattern.compile(
                    String.join(
                            "|",
                            // API tokens, join tokens and the console's sign-in links
                            "ashlar_[\\w-]{40,}+",
                            "ashlar1-[\\w-]{40,}+",
                            "(?<=#sign-in/)[\\w-]++",
                            // NVMe secrets and keys
                            "(?:DHHC|NVMeTLSkey)-1:\\d\\d:[\\w+/=]++",
                            // 32 bytes or more in hexadecimal or base64: keys and lines of PEM
                            "\\b\\p{XDigit}{64,}+",
                            "(?<![\\p{Alnum}+/])[\\p{Alnum}+/]{43,}+=++",
                            "(?<![\\p{Alnum}+/])[\\p{Alnum}+/]{64}(?![\\p{Alnum}+/])",
                            // a URL's user and password
                            "(?<=://)[^\\s/@]++(?=@)"));

    private static final String SECRET_NAME =
            "(?i)(?:secret[_-](?:access[_-])?key|session[_-]token|password)";

    /** Matches, for example, {@code AWS_SECRET_ACCESS_KEY=...} and {@code secret-key = ...}. */
    private static final Pattern ASSIGNMENT =
            Pattern.compile("(" + SECRET_NAME + " *= *[\"']?)[^\\s\"']++");

    private static final Pattern SECRET_FIELD = Pattern.compile(SECRET_NAME + "$");

    private Redaction() {}

    static String ofText(String text) {
        return ASSIGNMENT
                .matcher(SECRET.matcher(text).replaceAll(REMOVED))
                .replaceAll("$1" + REMOVED);
    }

    /** Changes only the content of strings, so that the result is valid JSON. */
    static String ofJson(String json) {
        StringWriter result = new StringWriter();
        try (JsonParser in = Json.MAPPER.createParser(json);
                JsonGenerator out = Json.INDENTED.createGenerator(result)) {
            for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
                switch (token) {
                    case PROPERTY_NAME -> out.writeName(ofText(in.getString()));
                    case VALUE_STRING ->
                            out.writeString(isSecretField(in) ? REMOVED : ofText(in.getString()));
                    default -> out.copyCurrentEventExact(in);
                }
            }
        }
        return result + "\n";
    }

    private static boolean isSecretField(JsonParser in) {
        return SECRET_FIELD.matcher(Objects.toString(in.currentName(), "")).find();
    }
}
