import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { listFiles } from '../lint/source-tree.ts';
import { newFile, repository } from './page-blocks.ts';

const pages = listFiles(/\.md$/);
const read = (file: string): string => readFileSync(path.join(repository, file), 'utf8');

/** The anchor of a heading, as GitHub and GitLab make it. */
const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N}\s_-]/gu, '')
    .trim()
    .replaceAll(' ', '-');

test('every link of a page leads somewhere', () => {
  const lost = pages.flatMap((page) =>
    [...read(page).matchAll(/\]\((?!https?:)([^)#\s]*)(?:#([^)\s]+))?\)/g)].flatMap(([link, file = '', anchor]) => {
      const target = file === '' ? page : path.posix.join(path.posix.dirname(page), file);
      if (!existsSync(path.join(repository, target))) return [`${page}: ${link}`];
      if (anchor === undefined) return [];
      const anchors = [...read(target).matchAll(/^#+ (.*)$/gm)].map(([, heading = '']) => anchorOf(heading));
      return anchors.includes(anchor) ? [] : [`${page}: ${link}: no such heading`];
    }),
  );
  expect(lost).toEqual([]);
});

test('the files that the guide names are there', () => {
  const files = listFiles(/^(pkg|cmd|test|proto|deploy)\//);
  const lost = pages
    .filter((page) => page.startsWith('docs/development/'))
    .flatMap((page) => {
      const text = read(page);
      const created = [...text.matchAll(newFile)].map(([, file = '']) => file);
      return [...text.matchAll(/`([\w/.-]+\.(?:ts|mjs|proto))`/g)]
        .map(([, file = '']) => file)
        .filter((file) => !file.includes('PROGRAM/'))
        .filter((file) => ![...files, ...created].some((known) => known === file || known.endsWith(`/${file}`)))
        .map((file) => `${page}: ${file}`);
    });
  expect(lost).toEqual([]);
});
