import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';

const readJson = (file) => JSON.parse(readFileSync(file, 'utf8'));

const introduction = `Third-party notices

The definitions in Coxswain's proto directory describe the APIs of Kubernetes, etcd and the Container Storage Interface.
Those projects are licensed under the Apache License 2.0.

Coxswain's bundles contain code from the following npm packages.
`;

/** Returns the license texts of all runtime dependencies, direct and indirect. */
export function thirdPartyNotices() {
  const directories = Object.entries(readJson('package-lock.json').packages)
    .filter(([directory, { dev, os }]) => directory !== '' && !dev && os === undefined && existsSync(directory))
    .map(([directory]) => directory);
  return [introduction, ...directories.map(noticeOf)].join(`\n${'-'.repeat(80)}\n`);
}

function noticeOf(directory) {
  const { name, version, license, licenses, author } = readJson(path.join(directory, 'package.json'));
  const texts = readdirSync(directory)
    .filter((file) => /^(licen[cs]e|copying|notice)/i.test(file))
    .map((file) => readFileSync(path.join(directory, file), 'utf8').trim());
  const type = license ?? licenses?.map((entry) => entry.type).join(' OR ');
  if (texts.length === 0 && type === undefined) throw new Error(`${name} has no license, so it cannot be bundled`);
  const withoutText = `The package has no license file. Its author is ${author?.name ?? author ?? 'not named'}.`;
  return `${name} ${version} (${type ?? 'see below'})\n\n${texts.join('\n\n') || withoutText}\n`;
}
