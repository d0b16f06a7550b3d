package dev.highlander.internal.settings;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.function.Function;

/** Reads a small file, such as a secret, that a user may have written in any editor. */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know that a type can be hidden
public final class TextFile {
    /** Some editors begin a file with this character. Its bytes also show whether the file is UTF-16. */
    private static final char BYTE_ORDER_MARK = '\ufeff';

    private TextFile() {}

    /**
     * Returns the text without its byte order mark. The text is UTF-8 unless that mark says otherwise.
     *
     * @param max the largest allowed size, in bytes
     * @param unusable makes the exception from a reason, such as "there is no such file"
     */
    public static String read(Path path, int max, Function<String, ? extends RuntimeException> unusable) {
        try (InputStream stream = Files.newInputStream(path)) {
            byte[] bytes = stream.readNBytes(max + 1);
            if (bytes.length > max) {
                throw unusable.apply("it has more than " + max + " bytes");
            }
            String text =
                    charset(bytes).newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
            return !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK ? text.substring(1) : text;
        } catch (NoSuchFileException _) {
            throw unusable.apply("there is no such file");
        } catch (AccessDeniedException _) {
            throw unusable.apply(Files.isDirectory(path) ? "it is a directory" : "this user may not read it");
        } catch (CharacterCodingException _) {
            throw unusable.apply("it is not UTF-8");
        } catch (IOException e) {
            throw unusable.apply(Files.isDirectory(path) ? "it is a directory" : String.valueOf(e.getMessage()));
        }
    }

    private static Charset charset(byte[] bytes) {
        int mark = bytes.length < 2 ? 0 : ((bytes[0] & 0xff) << 8) | (bytes[1] & 0xff);
        return switch (mark) {
            case 0xfeff -> StandardCharsets.UTF_16BE;
            case 0xfffe -> StandardCharsets.UTF_16LE;
            default -> StandardCharsets.UTF_8;
        };
    }
}
