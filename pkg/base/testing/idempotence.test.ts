import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { testIdempotence } from './idempotence.ts';
import { FaultyRun } from './faulty-run.ts';

const world = (): string => mkdtempSync(path.join(tmpdir(), 'twice-'));
const end = (folder: string): void => rmSync(folder, { recursive: true });
const contentOf = (folder: string): object =>
  Object.fromEntries(
    readdirSync(folder, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile() && !entry.name.endsWith('.new'))
      .map((entry) => [entry.name, readFileSync(path.join(entry.parentPath, entry.name), 'utf8')]),
  );

testIdempotence('settings that are written whole, and once', {
  world,
  end,
  folder: (folder) => folder,
  outcome: contentOf,
  run: async (folder) => {
    await mkdir(path.join(folder, 'etc'), { recursive: true });
    for (const name of ['a', 'b']) {
      const file = path.join(folder, 'etc', name);
      const present = await readFile(file, 'utf8').catch((err: unknown) => {
        if ((err as NodeJS.ErrnoException).code !== 'ENOENT') throw err;
        return undefined;
      });
      if (present !== undefined) continue;
      await writeFile(`${file}.new`, `${name} as it comes`);
      await rename(`${file}.new`, file);
    }
  },
  changes: { a: (folder) => writeFileSync(path.join(folder, 'etc', 'a'), 'mine') },
});

test('who is killed leaves half a file, and does nothing more', async () => {
  const folder = world();
  const life = new FaultyRun(folder, { killedAtWrite: 1 });
  const steps: string[] = [];
  await life.live(async () => {
    await writeFile(path.join(folder, 'first'), 'whole');
    steps.push('first');
    await writeFile(path.join(folder, 'second'), 'whole!');
    steps.push('second');
  });
  expect(steps).toEqual(['first']);
  expect(contentOf(folder)).toEqual({ first: 'whole', second: 'who' });
  expect(life.wasKilled).toBe(true);
  end(folder);
});

test('a read fails once, with the error of a broken disk', async () => {
  const folder = world();
  writeFileSync(path.join(folder, 'a'), 'b');
  const life = new FaultyRun(folder, { failedRead: 0 });
  const read = async (): Promise<string> => readFile(path.join(folder, 'a'), 'utf8');
  await life.live(async () => {
    await expect(read()).rejects.toMatchObject({ code: 'EIO' });
    expect(await read()).toBe('b');
  });
  expect(existsSync(folder)).toBe(true);
  end(folder);
});
