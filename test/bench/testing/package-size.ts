import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

const execute = promisify(execFile);

/** Returns the installed size of this build. */
export async function packageSize(): Promise<string> {
  await execute(process.execPath, ['deploy/package/pack-programs.mjs']);
  const { stdout } = await execute('npm', ['pack', '--dry-run', '--ignore-scripts', '--json'], { maxBuffer: 2 ** 24 });
  const [packed] = JSON.parse(stdout) as readonly { readonly size: number; readonly unpackedSize: number }[];
  const megabytes = (bytes = 0): string => (bytes / 1e6).toFixed(1);
  return `the installed package: ${megabytes(packed?.unpackedSize)} MB, ${megabytes(packed?.size)} MB to download`;
}
