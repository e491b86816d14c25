import { existsSync } from 'node:fs';
import path from 'node:path';
import { isTest, listFiles } from './source-tree.ts';
import { singleNodeOptions } from '../../../cmd/single-node/options.ts';
import { examples } from '../docs/examples.ts';
import { blocksOf, newFile, readRepositoryFile as read, repository } from '../docs/code-blocks.ts';

const files = listFiles(/./);
const documents = files.filter((file) => file.endsWith('.md'));
const generated = ['docs/reference/cli.md', 'docs/reference/api-coverage.md'];
const handwritten = documents.filter((document) => !generated.includes(document));

const exists = (file: string): boolean => existsSync(path.join(repository, file));
const withoutCodeBlocks = (document: string): string => read(document).replace(/^```[^]*?^```$/gm, '');
const filesCreatedBy = (document: string): string[] =>
  [...read(document).matchAll(newFile)].map(([, file = '']) => file);

describe('code blocks', () => {
  const blocks = documents.flatMap(blocksOf);
  const runnable = blocks.filter(({ language }) => language !== 'text' && language !== 'json');

  test('each has one entry in examples.ts', () => {
    const unregistered = runnable.filter(({ document, text }) => {
      const entry = examples[document] ?? {};
      return typeof entry !== 'string' && Object.keys(entry).filter((marker) => text.includes(marker)).length !== 1;
    });
    expect(unregistered.map(({ document, line }) => `${document}:${line}`)).toEqual([]);
  });

  test('each entry in examples.ts names an existing block and a test that reads it', () => {
    const problems = Object.entries(examples).flatMap(([document, entry]) => {
      if (!documents.includes(document)) return [`${document} does not exist`];
      if (typeof entry === 'string') return read(entry).includes(document) ? [] : [`${entry} ignores ${document}`];
      return Object.entries(entry).flatMap(([marker, testFile]) => {
        const count = runnable.filter((block) => block.document === document && block.text.includes(marker)).length;
        if (count !== 1) return [`${document} has ${count} code blocks that contain "${marker}"`];
        if (typeof testFile !== 'string') return [];
        const source = exists(testFile) ? read(testFile) : '';
        const isRun = source.includes(document) && source.includes(marker);
        return isRun ? [] : [`${testFile} does not run "${marker}" from ${document}`];
      });
    });
    expect(problems).toEqual([]);
  });

  test('each has a known language, and commands are not marked as text', () => {
    const tools = 'apt|coxswain|crictl|docker|etcdctl|git|helm|kubeadm|kubectl|make|node|npm|npx|systemctl|vagrant';
    const command = new RegExp(`^(sudo |\\$ ?)?(${tools}) [a-z-]`, 'm');
    const problems = blocks.flatMap(({ document, line, language, text }) => {
      if (!/^(sh|js|ts|py|go|java|proto|dockerfile|yaml|json|text)$/.test(language))
        return [`${document}:${line} has the unknown language "${language}"`];
      // Sample output may start with the command that produced it.
      const output = text.replace(/^\$ .*\n/, '');
      return language === 'text' && command.test(output) ? [`${document}:${line} has commands: mark it as "sh"`] : [];
    });
    expect(problems).toEqual([]);
  });
});

/** Returns the anchors that GitHub generates for a document's headings. */
function anchorsOf(document: string): string[] {
  return [...withoutCodeBlocks(document).matchAll(/^#+ (.*)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replace(/[^\p{L}\p{N}\s_-]/gu, '')
      .trim()
      .replaceAll(' ', '-'),
  );
}

test('relative links and their anchors resolve', () => {
  const broken = documents.flatMap((document) =>
    [...read(document).matchAll(/\]\((?!https?:)([^)#\s]*)(?:#([^)\s]+))?\)/g)].flatMap(([link, file = '', anchor]) => {
      const target = file === '' ? document : path.posix.join(path.posix.dirname(document), file);
      if (!exists(target)) return [`${document}: ${link}`];
      return anchor === undefined || anchorsOf(target).includes(anchor)
        ? []
        : [`${document}: ${link}: no such heading`];
    }),
  );
  expect(broken).toEqual([]);
});

test('source paths in inline code exist', () => {
  const fromRoot = /^(cmd|deploy|docs|pkg|proto|test|vagrant)\/[\w./-]*$/;
  const sourceFile = /^\w[\w./-]*\.(ts|tsx|proto|sh)$/;
  const directory = /^\w[\w/-]*\/$/;
  const missing = handwritten.flatMap((document) => {
    // A package's README names paths relative to itself.
    const isInPackage = !document.startsWith('docs/') && document.includes('/');
    const base = isInPackage ? path.posix.dirname(document) : '';
    const known = [...files, ...filesCreatedBy(document)].map((file) => `/${file}/`);
    const isKnown = (name: string): boolean => {
      const part = `/${name.replace(/\/$/, '')}/`;
      if (fromRoot.test(name) && known.some((file) => file.startsWith(part))) return true;
      return known.some((file) => file.startsWith(`/${base}`) && file.includes(part));
    };
    return [...withoutCodeBlocks(document).matchAll(/`([^`\n]+)`/g)]
      .flatMap(([, code = '']) => code.split(' '))
      .filter((word) => fromRoot.test(word) || sourceFile.test(word) || (isInPackage && directory.test(word)))
      .filter((name) => !isKnown(name))
      .map((name) => `${document}: ${name}`);
  });
  expect(missing).toEqual([]);
});

test('each insertion point of a developer guide matches one line of its file', () => {
  const steps = handwritten.flatMap((document) => [
    ...read(document).matchAll(/^`([^`]+)`, (?:above|below) `([^`]+)`:$/gm),
  ]);
  expect(steps.length).toBeGreaterThan(10);
  const unmatched = steps.filter(([, file = '', marker = '']) => {
    const lines = read(file).split('\n');
    return lines.filter((line) => line.includes(marker)).length !== 1;
  });
  expect(unmatched.map(([step]) => step)).toEqual([]);
});

test('Make targets, Make variables and Jest paths exist', () => {
  const makefile = read('Makefile');
  const testFiles = files.filter((file) => /\.test\.ts$|jest\.config/.test(file));
  const scripts = [makefile, ...files.filter((file) => /^(test|deploy)\/.*\.(ts|sh)$/.test(file)).map(read)].join('\n');
  const isMakeArgument = (argument: string): boolean => {
    const [name = '', value] = argument.split('=');
    if (value !== undefined) return new RegExp(`\\b${name}\\b`).test(scripts);
    return new RegExp(`^(?:[\\w-]+ )*${name}(?: [\\w-]+)*:`, 'm').test(makefile);
  };
  // The changelog names the targets of each release.
  const current = handwritten.filter((document) => document !== 'docs/CHANGELOG.md');
  const problems = current.flatMap((document) => {
    const known = [...testFiles, ...filesCreatedBy(document)];
    const code = [
      ...blocksOf(document).map(({ text }) => text),
      ...[...withoutCodeBlocks(document).matchAll(/`([^`\n]+)`/g)].map(([, text]) => text),
    ].join('\n');
    return [...code.matchAll(/(?:^|&& )(?:sudo |\w+=\S+ )*(make|npx jest) ([^\n#&;|]+)/gm)].flatMap(
      ([command, tool, rest = '']) =>
        (rest.match(/(?:"[^"]*"|\S)+/g) ?? [])
          .filter((argument) =>
            tool === 'make'
              ? /^[\w-]+(=|$)/.test(argument) && !isMakeArgument(argument)
              : /^\w+\//.test(argument) && !known.some((file) => file.includes(argument)),
          )
          .map((argument) => `${document}: "${command}": unknown ${argument}`),
    );
  });
  expect(problems).toEqual([]);
});

test('each error that the troubleshooting guide quotes occurs in the source', () => {
  const quoted = [...read('docs/troubleshooting.md').matchAll(/^### `(.*)`$/gm)].map(([, message = '']) => message);
  const sources = files.filter((file) => /^(pkg|cmd|deploy)\/.*\.(ts|sh)$/.test(file) && !isTest(file)).map(read);
  expect(quoted.length).toBeGreaterThan(10);
  const outdated = quoted.filter((message) => {
    const literals = message.split(/<\w+>/).map((literal) => literal.replace(/[.*+?^${}()|[\]\\]/g, '\\$&'));
    // Each placeholder stands for one interpolation in a template literal or a shell string.
    const pattern = new RegExp(literals.join('\\$(\\{[^}]+\\}|\\w+)'));
    return !sources.some((source) => pattern.test(source));
  });
  expect(outdated).toEqual([]);
});

test('the reference lists the flags of the node image', () => {
  const internalFlags = ['api-port', 'control-port', 'control-socket', 'in-container', 'join', 'state', 'warm-up'];
  const section = /^## Flags of the node image\n[^]*?^## /m.exec(read('docs/reference/clusters.md'))?.[0] ?? '';
  const listedFlags = [...section.matchAll(/^\| `.*?` \|/gm)].flatMap(([cell]) => cell.match(/(?<=`--)[a-z-]+/g) ?? []);
  const actualFlags = singleNodeOptions.rows.map(({ name }) => name);
  expect([...listedFlags, ...internalFlags].toSorted()).toEqual(actualFlags.toSorted());
});

test('prose is wrapped at 120 columns', () => {
  const long = handwritten.flatMap((document) =>
    withoutCodeBlocks(document)
      .split('\n')
      .filter((line) => line.length > 120 && !/^(\||!\[)|https?:\/\//.test(line))
      .map((line) => `${document}: ${line}`),
  );
  expect(long).toEqual([]);
});
