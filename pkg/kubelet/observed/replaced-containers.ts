import { mkdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import { isNotFound } from '../../base/errors.ts';
import { replaceFile } from '../../base/replace-file.ts';

interface Named {
  readonly id: string;
  readonly name: string;
}

/**
 * Containers that the kubelet stops to start them again, whatever their exit codes and restart policies say. A kubelet that
 * starts in between finds it in the pod's folder:
 *
 *   pods/UID/containers/NAME/replaced   the id of the container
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
    try {
      return (await readFile(this.#file(uid, name), 'utf8')) === id;
    } catch (err) {
      if (isNotFound(err)) return false;
      throw err;
    }
  }

  #file(uid: string, name: string): string {
    return path.join(this.#rootDir, 'pods', uid, 'containers', name, 'replaced');
  }
}
