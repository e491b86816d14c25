import { sha256 } from '../../../base/digest.ts';
import type { Backend } from '../model.ts';

export const digestOf = (text: string): string => sha256(text).toString('hex').slice(0, 16);

/** Derives a backend's name from its Service and its other distinguishing settings. */
export function backendName(backend: Backend): string {
  const { service, ...rest } = backend;
  if (rest.next !== undefined) return `before_${digestOf(JSON.stringify(rest))}`;
  const other = rest.external === undefined ? 'answer' : 'external';
  const start = service === undefined ? other : `${service.namespace}_${service.name}_${service.port}`;
  return `${start}_${digestOf(JSON.stringify(rest))}`;
}

/** Collects what rules refer to: the files beside haproxy.cfg, and shared sections of it. */
export class ConfigFiles {
  readonly files: Record<string, string> = {};
  readonly sections = new Set<string>();
  readonly #directory: string;
  readonly #socketDirectory: string;
  constructor({ directory, socketDirectory }: { readonly directory: string; readonly socketDirectory: string }) {
    this.#directory = directory;
    this.#socketDirectory = socketDirectory;
  }

  /** Returns the file's path. */
  add(name: string, text: string): string {
    this.files[name] = text;
    return `${this.#directory}/${name}`;
  }

  /** Names the file after its contents. */
  addContents(extension: string, text: string): string {
    return this.add(`${digestOf(text)}.${extension}`, text);
  }

  /** Returns the address through which the proxy reaches one of its own frontends. It is the same after a reload. */
  socket(frontend: string): string {
    return `unix@${this.#socketDirectory}/${digestOf(frontend)}.sock`;
  }
}
