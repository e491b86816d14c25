import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { testIdempotence } from './idempotence.ts';
import { FaultyRun } from './faulty-run.ts';

const world = (): string => mkdtempSync(path.join(tmpdir(), 'twice-'));
const end = (directory: string): void => rmSync(directory, { recursive: true });
const contentOf = (directory: string): object =>
  Object.fromEntries(
    readdirSync(directory, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile() && !entry.name.endsWith('.new'))
      .map((entry) => [entry.name, readFileSync(path.join(entry.parentPath, entry.name), 'utf8')]),
  );

testIdempotence('settings that are written whole, and once', {
  world,
  end,
  directory: (directory) => directory,
  outcome: contentOf,
  run: async (directory) => {
    await mkdir(path.join(directory, 'etc'), { recursive: true });
    for (const name of ['a', 'b']) {
      const file = path.join(directory, 'etc', name);
      const present = await readFile(file, 'utf8').catch((err: unknown) => {
        if ((err as NodeJS.ErrnoException).code !== 'ENOENT') throw err;
        return undefined;
      });
      if (present !== undefined) continue;
      await writeFile(`${file}.new`, `${name} as it comes`);
      await rename(`${file}.new`, file);
    }
  },
  changes: { a: (directory) => writeFileSync(path.join(directory, 'etc', 'a'), 'mine') },
});

test('a killed run leaves a partial file and makes no further writes', async () => {
  const directory = world();
  const faultyRun = new FaultyRun(directory, { killedAtWrite: 1 });
  const steps: string[] = [];
  await faultyRun.live(async () => {
    await writeFile(path.join(directory, 'first'), 'whole');
    steps.push('first');
    await writeFile(path.join(directory, 'second'), 'whole!');
    steps.push('second');
  });
  expect(steps).toEqual(['first']);
  expect(contentOf(directory)).toEqual({ first: 'whole', second: 'who' });
  expect(faultyRun.wasKilled).toBe(true);
  end(directory);
});

test('a read fails once with EIO', async () => {
  const directory = world();
  writeFileSync(path.join(directory, 'a'), 'b');
  const faultyRun = new FaultyRun(directory, { failedRead: 0 });
  const read = async (): Promise<string> => readFile(path.join(directory, 'a'), 'utf8');
  await faultyRun.live(async () => {
    await expect(read()).rejects.toMatchObject({ code: 'EIO' });
    expect(await read()).toBe('b');
  });
  expect(existsSync(directory)).toBe(true);
  end(directory);
});
