import fs from 'node:fs';
import { createLogger } from './create-logger.ts';

test('a field never duplicates a reserved key', () => {
  const lines: string[] = [];
  const write = jest.spyOn(fs, 'writeSync').mockImplementation((_fd, text) => (lines.push(text), text.length));
  const { isTTY } = process.stderr;
  process.stderr.isTTY = false;
  createLogger('cluster-dns').info({ name: 'redis.', level: 3, type: 'A' }, 'query');
  process.stderr.isTTY = isTTY;
  write.mockRestore();
  expect(JSON.parse(lines.join(''))).toMatchObject({ name: 'cluster-dns', level: 'info', 'fields.name': 'redis.' });
});
