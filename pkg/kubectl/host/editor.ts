import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { readTextFile } from '../../base/files/text-file.ts';
import { shellQuote } from '../../base/shell/quote.ts';
import { Failure } from '../failure.ts';

/** Opens text in the user's editor, and returns the result when the editor exits. */
export async function editText(text: string, suffix: string): Promise<string> {
  const isWindows = process.platform === 'win32';
  const editor = process.env['KUBE_EDITOR'] || process.env['EDITOR'] || (isWindows ? 'notepad' : 'vi');
  const directoryPath = mkdtempSync(path.join(tmpdir(), 'kubectl-edit-'));
  const file = path.join(directoryPath, `edit${suffix}`);
  try {
    writeFileSync(file, text, { mode: 0o600 });
    const { status } = spawnSync(`${editor} ${isWindows ? `"${file}"` : shellQuote(file)}`, {
      shell: true,
      stdio: 'inherit',
    });
    if (status !== 0) throw new Failure(`error: there was a problem with the editor ${JSON.stringify(editor)}`);
    return readTextFile(file);
  } finally {
    rmSync(directoryPath, { recursive: true, force: true });
  }
}

export async function saveEditedCopy(text: string, suffix: string): Promise<string> {
  const file = path.join(mkdtempSync(path.join(tmpdir(), 'kubectl-edit-')), `edit${suffix}`);
  writeFileSync(file, text, { mode: 0o600 });
  return file;
}
