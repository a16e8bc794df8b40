package io.caxton.client.codec;

import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Base64;
import java.util.Currency;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/** How a class is stored as a JSON string. */
record TextFormat<T>(Class<T> type, Function<T, String> format, Function<String, T> parse) {
  static final List<TextFormat<?>> STANDARD =
      List.of(
          of(String.class, text -> text),
          of(Character.class, TextFormat::character),
          new TextFormat<>(
              byte[].class, Base64.getEncoder()::encodeToString, Base64.getDecoder()::decode),
          of(Instant.class, text -> Instant.parse(withoutZone(text))),
          of(Duration.class, Duration::parse),
          of(Period.class, Period::parse),
          of(LocalDate.class, LocalDate::parse),
          of(LocalTime.class, LocalTime::parse),
          of(LocalDateTime.class, LocalDateTime::parse),
          of(OffsetDateTime.class, text -> OffsetDateTime.parse(withoutZone(text))),
          of(OffsetTime.class, OffsetTime::parse),
          of(ZonedDateTime.class, ZonedDateTime::parse),
          of(Year.class, Year::parse),
          of(YearMonth.class, YearMonth::parse),
          of(MonthDay.class, MonthDay::parse),
          of(ZoneOffset.class, ZoneOffset::of),
          of(ZoneId.class, ZoneId::of),
          of(UUID.class, TextFormat::uuid),
          of(URI.class, URI::create),
          of(Currency.class, Currency::getInstance),
          new TextFormat<>(Locale.class, Locale::toLanguageTag, TextFormat::locale));

  static Optional<TextFormat<?>> find(List<TextFormat<?>> formats, Class<?> type) {
    for (TextFormat<?> format : formats) {
      if (format.type.isAssignableFrom(type)) {
        return Optional.of(format);
      }
    }
    return Optional.empty();
  }

  String print(Object value) {
    return format.apply(type.cast(value));
  }

  private static <T> TextFormat<T> of(Class<T> type, Function<String, T> parse) {
    return new TextFormat<>(type, Object::toString, parse);
  }

  private static String withoutZone(String text) {
    return text.endsWith("]") ? text.substring(0, text.indexOf('[')) : text;
  }

  private static UUID uuid(String text) {
    UUID id = UUID.fromString(text);
    if (!id.toString().equalsIgnoreCase(text)) {
      throw new IllegalArgumentException("a group of digits has the wrong length");
    }
    return id;
  }

  private static Locale locale(String text) {
    String tag = text.replace('_', '-');
    // Unlike forLanguageTag, the builder rejects a malformed tag.
    return tag.isEmpty() ? Locale.ROOT : new Locale.Builder().setLanguageTag(tag).build();
  }

  private static Character character(String text) {
    if (text.length() != 1) {
      throw new IllegalArgumentException("not one character");
    }
    return text.charAt(0);
  }
}
