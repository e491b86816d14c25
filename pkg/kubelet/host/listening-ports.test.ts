import { parseListeningPorts } from './listening-ports.ts';

test.each([
  ['0.0.0.0', '00000000', '0A', [5432]],
  ['172.16.0.2', '020010AC', '0A', [5432]],
  ['::', '00000000000000000000000000000000', '0A', [5432]],
  ['127.0.0.1', '0100007F', '0A', []],
  ['::1', '00000000000000000000000001000000', '0A', []],
  ['::ffff:127.0.0.1', '0000000000000000FFFF00000100007F', '0A', []],
  ['172.16.0.2 that is connected', '020010AC', '01', []],
])('a socket at %s', (_, address, state, ports) => {
  const table = `  sl  local_address rem_address   st\n   0: ${address}:1538 ${'0'.repeat(address.length)}:0000 ${state} 00000000:00000000\n`;
  expect([...parseListeningPorts(table)]).toEqual(ports);
});
