import { Peak } from './peak.ts';

test('reports the peak count of the last full second', () => {
  const peak = new Peak();
  peak.enter(1000);
  peak.enter(1100);
  peak.count--;
  expect(peak.last(1900)).toBe(0);
  expect(peak.last(2000)).toBe(2);
  expect(peak.last(3000)).toBe(1);
  peak.count--;
  expect(peak.last(9000)).toBe(0);
});
