import { isFreePort } from '../http/free-port.ts';
import { freePortBlock, freePorts } from './free-ports.ts';

test('a port that nothing has bound yet is not returned again', async () => {
  const ports = await freePorts(200);
  expect(new Set(ports).size).toBe(200);
  expect(await Promise.all(ports.map(isFreePort))).not.toContain(false);
});

test('blocks of ports do not overlap', async () => {
  const firsts = await Promise.all(Array.from({ length: 8 }, freePortBlock));
  const ports = firsts.flatMap((first) => Array.from({ length: 63 }, (_, index) => first + index));
  expect(new Set(ports).size).toBe(8 * 63);
});
