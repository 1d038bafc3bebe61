package io.ashlar.common.id;

import java.util.regex.Pattern;

/** The form of the names of volumes, snapshots, backups, runners and tokens. */
public final class ObjectNames {

    /** Describes the form, for error messages. */
    public static final String FORM =
            "1 to 127 letters, digits, '.', '_' or '-', beginning with a letter or digit";

    /** The form as a regular expression. */
    public static final String PATTERN = "^[A-Za-z0-9][A-Za-z0-9._-]{0,126}$";

    private static final Pattern NAME = Pattern.compile(PATTERN);

    private ObjectNames() {}

    public static boolean isValid(String name) {
        return NAME.matcher(name).matches();
    }
}
