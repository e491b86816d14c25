import { VirtualClock } from './clock.ts';
import { ProgressLine } from './progress-line.ts';

function progress(isTTY: boolean) {
  const clock = new VirtualClock();
  const written: string[] = [];
  const line = new ProgressLine({ isTTY, columns: 20, write: (text) => written.push(text) }, clock);
  return { clock, written, line };
}

test('shows progress on one terminal line after two seconds, and clears it', () => {
  const { clock, written, line } = progress(true);
  line.show('reading');
  clock.advance(1_999);
  expect(written).toEqual([]);
  line.show('upgrading a');
  clock.advance(1);
  line.show('upgrading a node with a long name');
  line.end();
  clock.advance(10_000);
  expect(written).toEqual(['\rupgrading a ...\x1b[K', '\rupgrading a node wi\x1b[K', '\r\x1b[K']);
});

test('prints nothing for a fast operation or when the output is not a terminal', () => {
  const quick = progress(true);
  quick.line.show('reading');
  quick.line.end();
  const file = progress(false);
  file.line.show('reading');
  file.clock.advance(10_000);
  file.line.end();
  expect([...quick.written, ...file.written]).toEqual([]);
  expect(quick.clock.pendingTimers).toBe(0);
});
