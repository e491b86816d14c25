import type { DirectorySockets } from '../../../pkg/base/files/socket-lock.ts';
import type { Life, World } from './world.ts';

interface Listener {
  readonly life: Life;
  /** Called when the socket stops listening. */
  readonly connections: (() => void)[];
}

/**
 * The sockets in a member's data directory, which its processes use as locks. A killed process leaves a socket file
 * that refuses connections. A paused process still accepts them.
 */
export class SimSockets {
  readonly #world: World;
  readonly #names = new Map<string, Listener>();
  readonly #listening = new Set<Listener>();
  constructor(world: World) {
    this.#world = world;
  }

  /** Returns the sockets as the process of `life` uses them. */
  mount(life: Life): DirectorySockets {
    return {
      list: () => [...this.#names.keys()],
      rename: (from, to) => {
        const listener = this.#names.get(from);
        if (listener === undefined) throw new Error(`ENOENT: no such socket, '${from}'`);
        this.#names.delete(from);
        this.#names.set(to, listener);
      },
      remove: (name) => {
        this.#names.delete(name);
      },
      listen: async (name) => {
        await this.#turn(life);
        const listener: Listener = { life, connections: [] };
        this.#names.set(name, listener);
        this.#listening.add(listener);
        return { release: () => Promise.resolve(this.#close(listener)) };
      },
      reach: async (name) => {
        await this.#turn(life);
        const listener = this.#names.get(name);
        if (listener === undefined || !this.#listening.has(listener)) return undefined;
        const closed = new Promise<void>((resolve) => {
          listener.connections.push(() => this.#world.after(0, life, 'lock is free', resolve));
        });
        return { ended: () => closed, leave: () => undefined };
      },
    };
  }
  /** Closes the connections of a process that has exited, as the kernel does. */
  end(life: Life): void {
    for (const listener of this.#listening) if (listener.life === life) this.#close(listener);
  }

  #close(listener: Listener): void {
    this.#listening.delete(listener);
    for (const closed of listener.connections.splice(0)) closed();
  }
  /** Processes that start at the same time take turns. */
  #turn(life: Life): Promise<void> {
    return new Promise((resolve) => {
      this.#world.after(0, life, 'socket', resolve);
    });
  }
}
