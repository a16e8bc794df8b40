package io.caxton.client.cli.quota;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a number of bytes, such as 500MB or 1.5GiB. */
final class SizeConverter implements ITypeConverter<Long> {
  private static final Pattern SIZE = Pattern.compile("(\\d+(?:\\.\\d+)?) ?(?:([KMGT])(I)?)?B?");

  @Override
  public Long convert(String text) {
    Matcher size = SIZE.matcher(text.toUpperCase(Locale.ROOT));
    if (!size.matches()) {
      throw new TypeConversionException(
          "'" + text + "' is not a size. Use a number of bytes, or a unit as in 500MB or 10GiB");
    }
    int power = size.group(2) == null ? 0 : "KMGT".indexOf(size.group(2)) + 1;
    BigDecimal unit = BigDecimal.valueOf(size.group(3) == null ? 1_000 : 1_024).pow(power);
    return (long) Math.ceil(new BigDecimal(size.group(1)).multiply(unit).doubleValue());
  }
}
