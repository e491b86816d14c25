import fs from 'node:fs';
import { createLogger } from './create-logger.ts';

function loggedLine(fields: Record<string, unknown>): unknown {
  const lines: string[] = [];
  const write = jest.spyOn(fs, 'writeSync').mockImplementation((_fd, text) => (lines.push(text), text.length));
  const { isTTY } = process.stderr;
  process.stderr.isTTY = false;
  createLogger('cluster-dns').info(fields, 'query');
  process.stderr.isTTY = isTTY;
  write.mockRestore();
  return JSON.parse(lines.join(''));
}

test("an error's type does not depend on the name of its class", () => {
  class EtcdError2 extends Error {
    override readonly name = 'EtcdError';
  }
  expect(loggedLine({ err: new EtcdError2('lost') })).toMatchObject({ err: { type: 'EtcdError', message: 'lost' } });
});

test('a field never duplicates a reserved key', () => {
  const line = loggedLine({ name: 'redis.', level: 3, type: 'A' });
  expect(line).toMatchObject({ name: 'cluster-dns', level: 'info', 'fields.name': 'redis.' });
});
