import { SystemClock, type Clock } from '../../../base/clock.ts';
import type { Transport } from '../../../client/transport.ts';
import type { ExtendedTerminal } from '../../../kubectl/terminal.ts';
import { formatTime } from '../format-time.ts';
import type { Store } from '../store.ts';
import type { Browser } from './browser.tsx';
import type { ForwardedPorts } from './forwarded-ports.ts';
import { loadKubectl } from './load-kubectl.ts';
import { ScreenText } from './screen-text.ts';
import { TypedInput } from './typed-input.ts';

export interface Entry {
  readonly command: string;
  /** The moment that it was asked about. */
  readonly time: number;
  readonly isNow: boolean;
  output: string;
  running: boolean;
}

type Forward = NonNullable<ExtendedTerminal['forwardPorts']>;

/** What is kept of one command's output: `get -w` and `logs -f` never end. */
const outputCharactersMax = 200_000;

const entriesMax = 200;

const system = new SystemClock();

const clockAt = (now: () => number): Clock => ({
  nowMs: now,
  monotonicMs: () => system.monotonicMs(),
  after: (delayMs, callback) => system.after(delayMs, callback),
});

/** What programs in containers are told of the screen: as much as every terminal has. */
const screenSize = { columns: 80, rows: 24 };

/** The commands that were typed, and what they answered. One command runs at a time, as in a shell. */
export class Session {
  readonly entries: Entry[] = [];
  /** All lines that were typed, also into containers. */
  readonly typed: string[] = [];
  /** What the last word may become, if there are several ways. */
  hints: readonly string[] = [];
  /** For the ports that the running command has opened. */
  browser: { readonly View: typeof Browser; readonly ports: ForwardedPorts } | undefined;
  readonly #store: Store;
  #running: AbortController | undefined;
  #input = new TypedInput();
  #write: (text: string) => void = () => undefined;

  constructor(store: Store) {
    this.#store = store;
  }

  get busy(): boolean {
    return this.#running !== undefined;
  }

  /** Whether the running command reads what is typed. */
  get reads(): boolean {
    return this.busy && this.#input.isOpen;
  }

  /** What the running command wrote last, as a question for the next line. */
  get question(): string {
    const { output = '' } = this.entries.at(-1) ?? {};
    return this.reads ? output.slice(output.lastIndexOf('\n') + 1) : '';
  }

  /** Ctrl+C. */
  interrupt(): void {
    if (this.reads && this.#input.isTerminal) this.#input.interrupt();
    else this.#running?.abort();
  }

  /** Ctrl+D. */
  endInput(): void {
    if (this.reads) this.#input.end();
  }

  /** A line for the running command, or the next command. */
  async enter(line: string): Promise<void> {
    if (line !== '') this.typed.push(line);
    if (this.reads) this.#answerWith(line);
    else if (!this.busy && line !== '') await this.#run(line);
  }

  #answerWith(line: string): void {
    this.#input.line(line);
    if (!this.#input.isTerminal) this.#write(`${line}\n`);
  }

  async #run(line: string): Promise<void> {
    if (line === 'clear') {
      this.entries.length = 0;
      this.#store.redraw();
      return;
    }
    const { time, isNow } = this.#store.snapshot();
    const entry: Entry = { command: line, time, isNow, output: '', running: true };
    this.entries.push(entry);
    if (this.entries.length > entriesMax) this.entries.shift();
    const stop = new AbortController();
    this.#running = stop;
    const screen = new ScreenText(outputCharactersMax);
    const write = (text: string): void => {
      screen.write(text);
      entry.output = screen.text;
      this.#store.redraw();
    };
    this.#write = write;
    this.#input = new TypedInput();
    try {
      await this.#answer(line, write, stop.signal);
    } catch (err) {
      write(`${(err as Error).message}\n`);
    } finally {
      entry.running = false;
      this.#input.close();
      this.#running = undefined;
      this.#store.redraw();
    }
  }

  async #answer(line: string, write: (text: string) => void, signal: AbortSignal): Promise<void> {
    const say = (en: string, ko: string): string => this.#store.t({ en, ko });
    const { splitWords } = await import('./split-words.ts');
    const { words, problem } = splitWords(line);
    if (problem === 'open-quote') return write(say('a quote is not closed\n', '따옴표가 닫히지 않았습니다\n'));
    if (words === undefined)
      return write(
        say(
          'this terminal has no pipes and no files, and runs one command per line\n',
          '이 터미널에는 파이프와 파일이 없고, 한 줄에 명령 하나만 실행합니다\n',
        ),
      );
    const [program = '', ...args] = words;
    if (program !== 'kubectl' && program !== 'k')
      return write(
        say(`${program}: this terminal has kubectl only\n`, `${program}: 이 터미널에는 kubectl만 있습니다\n`),
      );
    const { runKubectl } = await loadKubectl();
    await runKubectl(args, await this.#workplace(write), signal);
  }

  /** What the last word of a line may become. */
  async complete(line: string): Promise<readonly string[]> {
    const { splitWords } = await import('./split-words.ts');
    const [program, ...args] = splitWords(line).words ?? [];
    if (program !== 'kubectl' && program !== 'k') return [];
    const { complete } = await loadKubectl();
    return complete(line.endsWith(' ') ? [...args, ''] : args, await this.#workplace(() => undefined));
  }

  async #workplace(write: (text: string) => void): Promise<ExtendedTerminal> {
    const say = (en: string, ko: string): string => this.#store.t({ en, ko });
    const text = async (name: string, content = ''): Promise<string> => {
      const { askText } = await import('./ask-text.ts');
      const given = await askText(name === '-' ? say('Standard input', '표준 입력') : name, content, say);
      if (given === undefined) throw new Error(say('nothing was given', '입력이 없습니다'));
      return given;
    };
    return {
      ...(await this.#place()),
      namespace: this.#store.state.namespace,
      readFile: (path) => text(path),
      edit: (content) => text(say('Edit, then close with the button', '수정한 뒤 버튼으로 닫으세요'), content),
      out: write,
      err: write,
      input: this.#input,
      takeOver: (onSize) => {
        this.#input.isTerminal = true;
        onSize(screenSize.columns, screenSize.rows);
        return () => undefined;
      },
    };
  }

  async #forward(transport: Transport, ...asked: Parameters<Forward>): Promise<void> {
    const [{ Browser: View }, { ForwardedPorts: Ports }] = await Promise.all([
      import('./browser.tsx'),
      import('./forwarded-ports.ts'),
    ]);
    const ports = new Ports(transport, ...asked);
    this.browser = { View, ports };
    this.#store.redraw();
    await ports.serve(asked[3]).finally(() => (this.browser = undefined));
  }

  /** The server for now; for the past, and for a recording, the cluster as the page knows it. */
  async #place() {
    const { time, isNow, revision, model } = this.#store.snapshot();
    const { transport, now } = this.#store.source;
    if (isNow && transport !== undefined)
      return {
        transport,
        clock: clockAt(now),
        openSocket: async (path: string, protocol: string, signal: AbortSignal) =>
          (await import('./message-socket.ts')).openMessageSocket(transport, path, protocol, signal),
        forwardPorts: (...asked: Parameters<Forward>) => this.#forward(transport, ...asked),
      };
    const { HistoryTransport } = await import('../../source/history-transport.ts');
    return {
      transport: new HistoryTransport(model.cluster, time, revision),
      clock: clockAt(() => time),
      readOnly: this.#store.t({
        en: `This is ${formatTime(time)}: the past cannot be changed. Press L for now.`,
        ko: `${formatTime(time)}입니다. 과거는 바꿀 수 없습니다. L을 누르면 지금으로 돌아갑니다.`,
      }),
    };
  }
}
