import { mkdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import { ifMissing } from '../../base/errors.ts';
import { replaceFile } from '../../base/files/replace-file.ts';

interface Named {
  readonly id: string;
  readonly name: string;
}

/**
 * Tracks containers that the kubelet stops in order to restart them, regardless of exit code and restart policy. The
 * marker is stored in the pod's directory, so it survives a kubelet restart:
 *
 *   pods/UID/containers/NAME/replaced   the container ID
 */
export class ReplacedContainers {
  readonly #rootDir: string;
  constructor(rootDir: string) {
    this.#rootDir = rootDir;
  }

  async add(uid: string, { id, name }: Named): Promise<void> {
    const file = this.#file(uid, name);
    await mkdir(path.dirname(file), { recursive: true, mode: 0o750 });
    await replaceFile(file, id);
  }

  async has(uid: string, { id, name }: Named): Promise<boolean> {
    return (await readFile(this.#file(uid, name), 'utf8').catch(ifMissing(undefined))) === id;
  }

  #file(uid: string, name: string): string {
    return path.join(this.#rootDir, 'pods', uid, 'containers', name, 'replaced');
  }
}
