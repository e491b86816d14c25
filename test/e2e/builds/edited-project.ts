/** A project that changes at random, in the ways that have led build caches to reuse an outdated step. */
import { chmodSync, mkdirSync, renameSync, rmSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { must } from '../../../pkg/base/assert.ts';
import { SeededRandom } from '../../../pkg/base/random.ts';

/** The alternatives for each line. There are few, so that the project often returns to an earlier state. */
const instructions: readonly (readonly string[])[] = [
  ['FROM scratch AS sources'],
  ['COPY src /', 'COPY --exclude=b src /'],
  ['FROM busybox AS app'],
  ['ARG MODE=release', 'ARG MODE=test'],
  ['WORKDIR /app', 'USER 1000\nWORKDIR /app\nUSER 0'],
  ['COPY --parents src/*/c parents/', 'COPY --parents src/./s* parents/', 'COPY --parents **/a parents/'],
  ['RUN --mount=from=sources,target=/s ! grep -q bad /s/a && cp -a /s staged'],
  ['RUN --mount=target=/s cp -a /s/src mounted', 'RUN --mount=source=src/a,target=/s cp /s mounted'],
  ['COPY src copied', 'COPY --chmod=700 src copied', 'COPY --link --chown=7:8 src copied', 'ADD src/* copied/'],
  ['COPY --from=extra . extra'],
  ['COPY <<END note\n$MODE\nEND', 'COPY <<"END" note\n$MODE\nEND', 'RUN echo "$MODE" > note'],
  ['ARG PORT=3000', 'ARG PORT=8080', 'ARG PORT'],
  ['ENV APP_PORT=$PORT APP_MODE=$MODE', 'ENV APP_PORT=$PORT'],
  ['FROM app'],
  ['ENV APP_STAGE=last', 'RUN rm -r copied'],
];

/** Prints all that these Dockerfiles can change. */
export const describeImageScript = `id; env | grep ^APP_ | sort
find "$PWD" | sort | xargs stat -c '%N %a %u:%g'
find "$PWD" -type f | sort | xargs grep ''`;

const fileNames = ['src/a', 'src/b', 'src/sub/c', 'other/d'];
/** They have the same size. */
const contents = ['one', 'two', 'six'];

export class EditedProject {
  readonly directory: string;
  readonly #random: SeededRandom;
  readonly #lines = instructions.map(([first]) => first);
  readonly #flags = new Set<string>();
  #extraContext = 'other';
  constructor(directory: string, seed: number) {
    this.directory = directory;
    this.#random = new SeededRandom(seed);
    fileNames.forEach((name) => this.#writeWithOldTime(name, 'one'));
    this.#write('Dockerfile', this.#lines.join('\n'));
  }

  /** The flags of a build in the project's directory. */
  get flags(): readonly string[] {
    return [...this.#flags, `--build-context=extra=${this.#extraContext}`];
  }

  /** Makes one change, and returns its name. */
  edit(): string {
    const name = this.#pick(fileNames);
    const edits: Readonly<Record<string, () => void>> = {
      [`write ${name}`]: () => this.#write(name, this.#pick(contents)),
      [`write ${name}, and keep its time`]: () => this.#writeWithOldTime(name, this.#pick(contents)),
      [`chmod ${name}`]: () => chmodSync(this.#path(name), this.#pick([0o644, 0o755])),
      'swap two files': () => this.#swap('src/a', 'src/b'),
      'replace an entry': () => this.#replace('src/sub/entry'),
      'change .dockerignore': () => this.#write('.dockerignore', this.#pick(['', 'src/b', '**/c', 'src\n!src/a'])),
      'change an instruction': () => this.#changeInstruction(),
      'change two instructions': () => [1, 2].forEach(() => this.#changeInstruction()),
      'toggle a flag': () => this.#toggle(this.#pick(['--build-arg=MODE=debug', '--build-arg=PORT=1', '--target=app'])),
      'change a named context': () => {
        this.#extraContext = this.#extraContext === 'other' ? 'src' : 'other';
      },
    };
    const [description, apply] = this.#pick(Object.entries(edits));
    apply();
    return description;
  }

  /** Sets the content that decides whether the build fails. Neither its size nor its time shows the change. */
  setBroken(isBroken: boolean): void {
    this.#writeWithOldTime('src/a', isBroken ? 'bad' : 'one');
  }

  #pick<T>(choices: readonly T[]): T {
    return must(choices[Math.floor(this.#random.next() * choices.length)], 'there is a choice');
  }

  #path(name: string): string {
    return path.join(this.directory, name);
  }

  #write(name: string, text: string): void {
    mkdirSync(path.dirname(this.#path(name)), { recursive: true });
    writeFileSync(this.#path(name), text);
  }

  #writeWithOldTime(name: string, text: string): void {
    this.#write(name, text);
    utimesSync(this.#path(name), 1, 1);
  }

  #swap(first: string, second: string): void {
    renameSync(this.#path(first), this.#path('swapped'));
    renameSync(this.#path(second), this.#path(first));
    renameSync(this.#path('swapped'), this.#path(second));
  }

  #replace(name: string): void {
    rmSync(this.#path(name), { recursive: true, force: true });
    const kind = this.#pick(['file', 'directory', 'link', 'nothing']);
    if (kind === 'link') {
      symlinkSync(this.#pick(contents), this.#path(name));
    } else if (kind !== 'nothing') {
      this.#write(kind === 'file' ? name : `${name}/file`, 'new');
    }
  }

  #changeInstruction(): void {
    const [index, choices] = this.#pick([...instructions.entries()].filter(([, each]) => each.length > 1));
    this.#lines[index] = this.#pick(choices.filter((choice) => choice !== this.#lines[index]));
    this.#write('Dockerfile', this.#lines.join('\n'));
  }

  #toggle(flag: string): void {
    if (!this.#flags.delete(flag)) {
      this.#flags.add(flag);
    }
  }
}
