import { isTimeZone, scheduleError } from './cron.ts';

test.each([
  ['*/5 1-5 ? jan mon', undefined],
  ['70/0 * * * *', 'beginning of range (70) beyond end of range (59): 70/0'],
  ['*/0 * * * *', 'step of range should be a positive number: */0'],
  ['TZ=0', 'invalid schedule format: runtime error: slice bounds out of range [:-1]'],
  ['TZ=Nope 0 0 * * *', 'provided bad location Nope: unknown time zone Nope'],
])('the schedule %j gives the error: %s', (schedule, reported) => {
  expect(scheduleError(schedule)).toBe(reported);
});

test.each([
  ['Europe/Rome', true],
  ['Etc/GMT+1', true],
  ['Factory', true],
  ['Europe/rome', false],
  ['utc', false],
  ['Nope', false],
])('%s is a time zone: %s', (name, known) => {
  expect(isTimeZone(name)).toBe(known);
});
