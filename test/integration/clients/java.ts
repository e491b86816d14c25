import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { run, type Outcome } from './server.ts';

/** By default, the JVM writes its warnings to standard output, such as one about the cgroups of the engine's sandbox. */
export const jvmLogFlags: readonly string[] = ['-Xlog:disable', '-Xlog:all=warning:stderr'];

/** Compiles and runs a Java program of one file. */
export async function runJava(
  source: string,
  jars: readonly string[],
  env: Readonly<Record<string, string>>,
): Promise<Outcome> {
  const work = mkdtempSync(path.join(tmpdir(), 'coxswain-java-'));
  const classes = jars.join(':');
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
    return await run('java', [...jvmLogFlags, '-cp', `${work}:${classes}`, path.basename(source, '.java')], { env });
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}
