import { readlinkSync } from 'node:fs';
import path from 'node:path';
import type { RuntimeApi } from '../haproxy/proxy.ts';

/** A fake HAProxy that loads instantly and records the commands on its sockets. */
export class FakeProxyProcess {
  readonly commands: string[] = [];
  reloads = 0;
  checks = 0;
  /** Rejects subsequent configurations. */
  rejectsConfig = false;
  readonly #directory: string;
  #failed = 0;
  #loaded = '';
  constructor(directory: string) {
    this.#directory = directory;
  }

  readonly checkConfig = (): Promise<undefined> => {
    this.checks++;
    return Promise.resolve(undefined);
  };

  readonly runtimeApi: RuntimeApi = (socket, command) => {
    if (path.basename(socket) === 'admin.sock') {
      if (command === 'show info') return Promise.resolve(`Name: HAProxy\ndescription: ${this.#loaded}\n`);
      this.commands.push(...command.split('; '));
      return Promise.resolve('\n');
    }
    if (command === 'show proc')
      return Promise.resolve(`7 master ${this.reloads} [failed: ${this.#failed}] 0d00h00m04s\n`);
    this.reloads++;
    this.#failed = this.rejectsConfig ? this.#failed + 1 : 0;
    if (!this.rejectsConfig) this.#loaded = readlinkSync(path.join(this.#directory, 'current'));
    return Promise.resolve('');
  };
}
