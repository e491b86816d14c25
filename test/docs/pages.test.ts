import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { listFiles } from '../lint/source-tree.ts';
import { blocksOf, newFile, repository } from './page-blocks.ts';
import { ways } from './ways.ts';

const pages = listFiles(/\.md$/);
const read = (file: string): string => readFileSync(path.join(repository, file), 'utf8');
const runnable = pages.flatMap(blocksOf).filter(({ language }) => language !== 'text' && language !== 'json');
const makefile = read('Makefile');

test('each command and example of a page is run by a test', () => {
  expect(
    runnable.flatMap(({ page, line, text }) => {
      const way = ways[page] ?? {};
      const rows = typeof way === 'string' ? [way] : Object.keys(way).filter((words) => text.includes(words));
      return rows.length === 1
        ? []
        : [
            `${page}:${line} has ${rows.length} rows in test/docs/ways.ts: let a test take it from the page with blockOf(), and name that test there`,
          ];
    }),
  ).toEqual([]);
});

test('each row of ways.ts has its block, and a test that takes it from the page', () => {
  const rows = Object.entries(ways).flatMap(([page, row]) =>
    typeof row === 'string' ? [] : Object.entries(row).map(([words, way]) => ({ page, words, way })),
  );
  const followed = Object.entries(ways).filter(([, row]) => typeof row === 'string');
  expect(followed.filter(([page, row]) => !pages.includes(page) || !read(String(row)).includes(page))).toEqual([]);
  expect(
    rows.flatMap(({ page, words, way }) => {
      const blocks = runnable.filter((block) => block.page === page && block.text.includes(words));
      if (blocks.length !== 1) return [`${page} has ${blocks.length} blocks with "${words}"`];
      if (typeof way !== 'string') return [];
      const text = existsSync(path.join(repository, way)) ? read(way) : '';
      return text.includes(page) && text.includes(words) ? [] : [`${way} does not run "${words}" of ${page}`];
    }),
  ).toEqual([]);
});

test('a block says what it is: sh, js, ts, py, proto or yaml, json for the form of records, and text for drawings and output', () => {
  const command =
    /^(sudo |\$ ?)?(apt|coxswain|crictl|docker|etcdctl|git|helm|kubeadm|kubectl|make|node|npm|npx|systemctl|vagrant) [a-z-]/m;
  expect(
    pages.flatMap(blocksOf).flatMap(({ page, line, language, text }) => {
      if (!/^(sh|js|ts|py|proto|yaml|json|text)$/.test(language)) return [`${page}:${line} is "${language}"`];
      // Output may begin with the command that it comes from.
      const [first = '', ...rest] = text.split('\n');
      const isOutput = first.startsWith('$ ');
      return language === 'text' && command.test(isOutput ? rest.join('\n') : text)
        ? [`${page}:${line} has commands: "sh"`]
        : [];
    }),
  ).toEqual([]);
});

test('what pages say of "make" and of tests is there', () => {
  const files = listFiles(/\.test\.ts$|jest\.config/);
  const scripts = [makefile, ...listFiles(/^(test|deploy)\/.*\.(ts|sh)$/).map(read)].join('\n');
  /** A target, or a variable that the Makefile or a script reads. */
  const isKnown = (word: string): boolean => {
    const [name = '', value] = word.split('=');
    return value === undefined
      ? new RegExp(`^${name}:`, 'm').test(makefile)
      : new RegExp(`\\b${name}\\b`).test(scripts);
  };
  const findings = pages
    .filter((page) => page !== 'test/ADVISORIES.md')
    .flatMap((page) => {
      const text = read(page);
      const created = [...text.matchAll(newFile)].map(([, file = '']) => file);
      return [...text.matchAll(/(?:^|`|&& )(?:sudo )?(make|npx jest) ([^`\n#&;|]+)/gm)].flatMap(
        ([, program, words = '']) => {
          const parts = words.match(/(?:"[^"]*"|\S)+/g) ?? [];
          const unknown =
            program === 'make'
              ? parts.filter((part) => /^[\w-]+(=|$)/.test(part) && !isKnown(part))
              : parts.filter(
                  (part) => /^\w+\//.test(part) && ![...files, ...created].some((file) => file.includes(part)),
                );
          return unknown.map((part) => `${page}: "${program} ${words}": there is no ${part}`);
        },
      );
    });
  expect(findings).toEqual([]);
});
