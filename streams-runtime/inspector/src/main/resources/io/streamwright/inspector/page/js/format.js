// Formats numbers and times. An unknown value is shown as a dash.

const UNKNOWN = '–';
const WHOLE = new Intl.NumberFormat('en', {maximumFractionDigits: 0});
const COMPACT = new Intl.NumberFormat('en', {notation: 'compact', maximumSignificantDigits: 3});
const UNITS = [['d', 86_400_000], ['h', 3_600_000], ['min', 60_000], ['s', 1000]];

const orUnknown = format => value => (value == null ? UNKNOWN : format(value));

export const whole = orUnknown(WHOLE.format);

export const compact = orUnknown(COMPACT.format);

export const rate = orUnknown(perSecond => `${COMPACT.format(perSecond)}/s`);

export const percent = orUnknown(share => `${Math.round(share * 100)}%`);

export const duration = orUnknown(ms => {
  const [unit, unitMs] = UNITS.find(([, size]) => ms >= size) ?? ['ms', 1];
  const amount = Math.max(0, ms / unitMs);
  return `${amount < 10 ? Number(amount.toFixed(1)) : Math.round(amount)} ${unit}`;
});

/** Formats a time of day in the browser's time zone. */
export const clock = ms => new Date(ms).toLocaleTimeString('en-GB');

export const preciseClock = ms => `${clock(ms)}.${String(Math.floor(ms) % 1000).padStart(3, '0')}`;

/** Formats a record's timestamp in UTC; one beyond the range of dates stays a number. */
export const eventTime = orUnknown(ms => new Date(ms).toJSON()?.replace('T', ' ').replace('Z', '') ?? String(ms));

export const counted = (count, noun) => `${whole(count)} ${noun}${count === 1 ? '' : 's'}`;

/** Turns the name of a constant into words. */
export const words = constant => constant.toLowerCase().replaceAll('_', ' ');
