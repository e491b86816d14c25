import { readdir, readFile, realpath, stat } from 'node:fs/promises';
import { SystemClock } from '../../../base/clock.ts';
import { jsonText } from '../../../base/json-text.ts';
import type { JsonObject } from '../../../base/json.ts';
import type { CoreControlPlane } from '../../../libraries/embedded/core-types.ts';
import { runKubectl } from '../../../kubectl/run.ts';

export const adminUser = 'kubernetes-admin';

export interface KubectlResult {
  readonly ok: boolean;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs the built-in kubectl as an admin. `objects` are its standard input. */
export async function kubectl(
  controlPlane: CoreControlPlane,
  args: readonly string[],
  objects: readonly JsonObject[] = [],
): Promise<KubectlResult> {
  let [stdout, stderr] = ['', ''];
  const terminal = {
    transport: controlPlane.transport(adminUser, 'system:masters'),
    clock: new SystemClock(),
    namespace: 'default',
    directory: process.cwd(),
    readFile: async (file: string) => (file === '-' ? objects.map(jsonText).join('\n') : readFile(file, 'utf8')),
    listDirectory: async (file: string) =>
      (await stat(file).catch(() => undefined))?.isDirectory() === true ? (await readdir(file)).sort() : undefined,
    realPath: (file: string) => realpath(file),
    out: (text: string) => void (stdout += text),
    err: (text: string) => void (stderr += text),
  };
  const exitCode = await runKubectl(args, terminal, new AbortController().signal);
  return { ok: exitCode === 0, stdout, stderr: stderr.trim() };
}
