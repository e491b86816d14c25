import { collectGarbage, collectYoungGeneration } from './heap.ts';
import { collectStreamsWith, countStreamedBytes } from './streamed-bytes.ts';

const megabyte = 2 ** 20;

test('the buffers of a long stream do not pile up', () => {
  collectStreamsWith(collectYoungGeneration);
  collectGarbage();
  const initialBytes = process.memoryUsage().arrayBuffers;
  let mostBytes = 0;
  for (let count = 0; count < 200; count++) {
    countStreamedBytes(Buffer.allocUnsafeSlow(megabyte).length);
    mostBytes = Math.max(mostBytes, process.memoryUsage().arrayBuffers);
  }
  expect(mostBytes - initialBytes).toBeLessThan(16 * megabyte);
});
