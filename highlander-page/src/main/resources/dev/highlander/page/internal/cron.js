// Puts a cron expression into words. It reads five fields as Cron.java does, and six as Spring does.
// The words come from the values that a field matches, because its text misleads: */7 is not every seven minutes.

const MONTHS = 'January February March April May June July August September October November December'.split(' ');
const WEEKDAYS = 'Sunday Monday Tuesday Wednesday Thursday Friday Saturday'.split(' ');
const CRON_FIELDS = [[0, 59], [0, 59], [0, 23], [1, 31], [1, 12, MONTHS], [0, 7, WEEKDAYS]];
const NICKNAMES = {
  '@yearly': '0 0 1 1 *', '@annually': '0 0 1 1 *', '@monthly': '0 0 1 * *', '@weekly': '0 0 * * 0',
  '@daily': '0 0 * * *', '@midnight': '0 0 * * *', '@hourly': '0 * * * *',
};
const MAX_DESCRIPTION_LENGTH = 120;

// "schedule" is an expression and its zone. Returns null for any other schedule, and if there are no short and exact words.
function cronInWords(schedule) {
  const fields = schedule.trim().toLowerCase().replace(/^@\w+/, name => NICKNAMES[name] ?? name).split(/\s+/);
  const hasZone = /^(?!sun|mon|tue|wed|thu|fri|sat)[a-z+-]/.test(fields.pop());
  const isSpring = fields.length === 6;
  if (!isSpring) fields.unshift('0');
  if (!hasZone || fields.length !== 6) return null;
  if (isSpring && /\/|(7|sun)-(7|sun)|0-sun/.test(fields[5])) return null; // Spring's week begins on Monday, so these differ
  const values = fields.map((field, at) => valuesOfField(field, ...CRON_FIELDS[at]));
  if (values.includes(null)) return null;
  const [seconds, minutes, hours, days, months, weekdays] = values;
  const time = timesInWords(seconds, minutes, hours);
  const needsBothDays = isSpring || fields[3].startsWith('*') || fields[5].startsWith('*');
  const words = time && withDates(time, days, months, ascending(weekdays.map(day => day || 7)), needsBothDays);
  return words && words.length <= MAX_DESCRIPTION_LENGTH ? capitalized(words) : null;
}

const ascending = numbers => [...new Set(numbers)].sort((one, other) => one - other);

function valuesOfField(field, least, most, names = []) {
  const numberOf = word => (/^\d+$/.test(word) ? Number(word) : least + names.findIndex(name => name.slice(0, 3).toLowerCase() === word));
  const values = [];
  for (const item of field.split(',')) {
    const [isKnown, from, to, step] = item.match(/^(?:[*?]|(\w+)(?:-(\w+))?)(?:\/0*([1-9]\d*))?$/) ?? [];
    const first = from ? numberOf(from) : least;
    let last = to ? numberOf(to) : from && !step ? first : most;
    if (names === WEEKDAYS && first > 0 && last === 0) last = 7; // fri-sun
    if (!isKnown || first < least || first > last || last > most) return null;
    for (let value = first; value <= last; value += Number(step ?? 1)) values.push(value);
  }
  return ascending(values);
}

// The distance between the values, or 0 if it varies.
const stepOf = values => (values.every((value, at) => value === values[0] + at * (values[1] - values[0])) ? values[1] - values[0] : 0);
const dividesEvenly = (values, size) => values[0] === 0 && stepOf(values) * values.length === size;
const every = (values, unit) => 'every ' + (stepOf(values) === 1 ? unit : count(stepOf(values), unit));

// Returns the first and last value of each range without a gap.
function rangesOf(values) {
  const lasts = values.filter(value => !values.includes(value + 1));
  return values.filter(value => !values.includes(value - 1)).map((first, at) => [first, lasts[at]]);
}

function valuesInWords(values, name = String) {
  const parts = rangesOf(values).flatMap(([first, last]) =>
    (last - first > 1 ? `${name(first)} to ${name(last)}` : ascending([first, last]).map(name)));
  return listed(parts);
}

function timesInWords(seconds, minutes, hours) {
  const hasSeconds = seconds.at(-1) > 0;
  const time = (hour, minute, second = seconds[0]) => [hour, minute, ...(hasSeconds ? [second] : [])].map(two).join(':');
  const span = ([first, last]) => `from ${time(first, minutes[0])} to ${time(last, minutes.at(-1), seconds.at(-1))}`;
  const during = hours.length === 24 ? '' : ' ' + listed(rangesOf(hours).map(span));
  const numbered = (unit, values) => `${unit}${values.length > 1 ? 's' : ''} ${valuesInWords(values)}`;
  if (seconds.length > 1) return dividesEvenly(seconds, 60) && minutes.length === 60 && every(seconds, 'second') + during;
  if (minutes.length * hours.length <= 4) return 'at ' + listed(hours.flatMap(hour => minutes.map(minute => time(hour, minute))));
  if (hasSeconds) return null;
  if (dividesEvenly(minutes, 60) && rangesOf(hours).length <= 2) return every(minutes, 'minute') + during;
  if (hours.length === 24) return 'every hour' + (minutes.at(-1) > 0 ? ' at ' + numbered('minute', minutes) : '');
  if (minutes.length === 1 && stepOf(hours)) return `${every(hours, 'hour')} ${span([hours[0], hours.at(-1)])}`;
  return `at ${numbered('minute', minutes)} of ${numbered('hour', hours)}`;
}

// Unless "needsBothDays", a date matches if either its day of the month or its day of the week does.
function withDates(time, days, months, weekdays, needsBothDays) {
  const ordinal = day => day + ((Math.floor(day / 10) !== 1 && ['th', 'st', 'nd', 'rd'][day % 10]) || 'th');
  const dayWords = days.length === 16 && stepOf(days) === 2 ? 'odd days' : 'the ' + valuesInWords(days, ordinal);
  const weekdayWords = valuesInWords(weekdays, day => WEEKDAYS[day % 7]);
  const monthWords = months.length < 12 && valuesInWords(months, month => MONTHS[month - 1]);
  const inMonths = words => (monthWords ? `in ${monthWords}, ${words}` : words);
  const [isAnyDay, isAnyWeekday] = [days.length === 31, weekdays.length === 7];
  if (needsBothDays ? isAnyDay && isAnyWeekday : isAnyDay || isAnyWeekday) return inMonths(time.replace(/^at /, 'daily at '));
  if (isAnyWeekday) return `${time} on ${dayWords} of ${monthWords || 'the month'}`;
  if (isAnyDay) return inMonths(`${time} on ${weekdayWords}`);
  return inMonths(`${time} on ${dayWords} of the month, ${needsBothDays ? 'but only' : 'and also'} on ${weekdayWords}`);
}
