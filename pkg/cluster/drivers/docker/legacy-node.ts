import { execCommand, isContainerRunning, killContainer, waitForBoot } from './container-exec.ts';
import { archiveOf, type ContainerFile } from './container-files.ts';
import { ContainerNode } from './container-node.ts';
import { startContainer } from './engine.ts';
import { bootSettingsFile } from './node-files.ts';

/** A node that is a container of its own, as releases 1.36.0 and 2.0.0 created them. */
export class LegacyNode extends ContainerNode {
  #warnings: readonly string[] = [];

  warn(...warnings: readonly string[]): void {
    this.#warnings = [...new Set([...this.#warnings, ...warnings])];
    if (this.#warnings.length > 0) this.notice = `has a warning: ${this.#warnings.join('; ')}`;
  }

  /** Whether the node is running with other settings than those in `files`. */
  async needsRestart(files: readonly ContainerFile[]): Promise<boolean> {
    const wanted = files.find(({ target }) => target === bootSettingsFile)?.content;
    return this.isUp && (await execCommand(this.container, ['cat', bootSettingsFile])).stdout !== wanted;
  }

  /** Copies the host's settings into the node. */
  async configure(files: readonly ContainerFile[]): Promise<void> {
    await this.container.putArchive(archiveOf(files), { path: '/' });
  }

  async powerOff(): Promise<void> {
    await killContainer(this.container);
    this.isUp = false;
  }

  async powerOn(): Promise<void> {
    if (!(await isContainerRunning(this.container)))
      await startContainer(this.container, `the container of ${this.name}`);
    this.warn(...(await waitForBoot(this.container, this.name)));
    this.isUp = true;
  }
}
