import { mkdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import { ifMissing } from '../../base/errors.ts';
import { replaceFile } from '../../base/files/replace-file.ts';

interface Named {
  readonly id: string;
  readonly name: string;
}

/**
 * Tracks why the kubelet has ended a container, which the runtime does not know. The mark is stored in the pod's
 * directory, so it survives a kubelet restart. Each file has the container's ID:
 *
 *   pods/UID/containers/NAME/replaced     it must restart, regardless of its exit code and restart policy
 *   pods/UID/containers/NAME/oom-killed   it exceeded a memory limit on a node without cgroups
 */
export class ContainerMarks {
  readonly #rootDir: string;
  readonly #mark: string;
  /** The IDs whose files are still being written. */
  readonly #unsaved = new Set<string>();
  constructor(rootDir: string, mark: 'replaced' | 'oom-killed') {
    this.#rootDir = rootDir;
    this.#mark = mark;
  }

  async add(uid: string, { id, name }: Named): Promise<void> {
    const file = this.#file(uid, name);
    this.#unsaved.add(id);
    try {
      await mkdir(path.dirname(file), { recursive: true, mode: 0o750 });
      await replaceFile(file, id);
    } finally {
      this.#unsaved.delete(id);
    }
  }

  async has(uid: string, { id, name }: Named): Promise<boolean> {
    if (this.#unsaved.has(id)) return true;
    return (await readFile(this.#file(uid, name), 'utf8').catch(ifMissing(undefined))) === id;
  }

  #file(uid: string, name: string): string {
    return path.join(this.#rootDir, 'pods', uid, 'containers', name, this.#mark);
  }
}
