import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { run, type Outcome } from '../server.ts';

/** Compiles and runs the Java client. */
export async function okHttpWalk(
  source: string,
  jars: string,
  env: Readonly<Record<string, string>>,
): Promise<Outcome> {
  const work = mkdtempSync(path.join(tmpdir(), 'coxswain-okhttp-'));
  const classes = ['okhttp', 'okio', 'gson'].map((name) => path.join(jars, `${name}.jar`)).join(':');
  try {
    const compiled = await run('ecj', [
      '-source',
      '11',
      '-target',
      '11',
      '-nowarn',
      '-proc:none',
      '-cp',
      classes,
      '-d',
      work,
      source,
    ]);
    if (compiled.code !== 0) return compiled;
    return await run('java', ['-cp', `${work}:${classes}`, path.basename(source, '.java')], { env });
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}
