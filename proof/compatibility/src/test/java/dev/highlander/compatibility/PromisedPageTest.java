package dev.highlander.compatibility;

import dev.highlander.Receipt;
import dev.highlander.internal.request.Trouble;
import dev.highlander.internal.verdict.Concern;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The fields and values of the page's API. They are the names in internal records, so a mere renaming would break scripts. */
class PromisedPageTest {
    private final SortedSet<String> lines = new TreeSet<>();

    @Test
    void scripts_find_the_same_fields() throws Exception {
        add("state", Class.forName("dev.highlander.page.internal.Picture"));
        add("output", Class.forName("dev.highlander.page.internal.Page$Output"));
        add("request", Receipt.class);
        Stream.<Enum<?>>concat(Stream.of(Concern.Code.values()), Stream.of(Trouble.Kind.values()))
                .forEach(code -> lines.add("state.concerns[].code may be " + code));

        Promises.in("page-api.txt").areExactly(lines);
    }

    private void add(String path, Type type) {
        if (type instanceof ParameterizedType wrapper) {
            add(wrapper.getRawType().equals(List.class) ? path + "[]" : path, wrapper.getActualTypeArguments()[0]);
        } else if (type instanceof Class<?> fields && fields.isRecord()) {
            for (RecordComponent field : fields.getRecordComponents()) {
                add(path + "." + field.getName(), field.getGenericType());
            }
        } else if (type instanceof Class<?> values && values.isEnum()) {
            for (Object value : values.getEnumConstants()) {
                lines.add(path + " may be " + ((Enum<?>) value).name().toLowerCase(Locale.ROOT));
            }
        } else {
            lines.add(path);
        }
    }
}
