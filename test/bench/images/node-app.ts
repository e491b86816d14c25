/** A Node.js application in two stages. A script stands in for `npm ci`, so that the benchmark needs no network. */
import { mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';
import { OciLayout } from '../../../pkg/cluster/images/oci/oci-layout.ts';
import type { TarEntry } from '../../../pkg/cluster/images/oci/tar-stream.ts';
import { storeLayer } from './sample-app.ts';

const baseName = 'docker.io/library/node:bench';

const dockerfile = `FROM ${baseName} AS deps
WORKDIR /app
COPY install.js .
RUN ["node", "install.js"]

FROM ${baseName}
WORKDIR /app
COPY --from=deps /app/node_modules node_modules
COPY . .
CMD ["node", "server.js"]
`;

/** Writes 15,000 files of about 6 kB, which compress as source code does. */
const installScript = `const fs = require('node:fs');
const line = () => 'exports.f' + Math.random().toString(36).slice(2) + ' = function (value) { return value + 1; };\\n';
for (let module = 0; module < 1000; module++) {
  fs.mkdirSync('node_modules/' + module, { recursive: true });
  for (let file = 0; file < 15; file++) {
    fs.writeFileSync('node_modules/' + module + '/' + file + '.js', Array.from({ length: 100 }, line).join(''));
  }
}
`;

/** Writes an OCI layout with the base image, which has this process's Node.js and its libraries. */
export async function writeNodeImage(directory: string): Promise<void> {
  const program = (file: string): TarEntry => ({ type: 'copy', mode: 0o755, source: realpathSync(file) });
  const libraries = (await mustRun('ldd', [process.execPath])).match(/\/\S+/g) ?? [];
  const entries = new Map(libraries.map((file) => [file.slice(1), program(file)]));
  entries.set('bin/node', program(process.execPath));
  const layout = new OciLayout(directory);
  // The image has no ld.so.cache, through which the host finds libraries outside the default directories.
  const libraryPath = [...new Set(libraries.map((file) => path.dirname(file)))].join(':');
  const Env = ['PATH=/bin', `LD_LIBRARY_PATH=${libraryPath}`];
  await layout.addImage([baseName], { Env }, [await storeLayer(layout, entries)]);
  await layout.writeIndex();
}

export function writeNodeProject(directory: string): void {
  mkdirSync(directory, { recursive: true });
  writeFileSync(path.join(directory, 'Dockerfile'), dockerfile);
  writeFileSync(path.join(directory, 'install.js'), installScript);
}

/** Edits the one line that has the server's response. */
export function setResponse(directory: string, text: string): void {
  const server = `require('0/0.js');
process.on('SIGTERM', () => process.exit());
require('node:http').createServer((request, response) => response.end(${JSON.stringify(text)})).listen(80);
`;
  writeFileSync(path.join(directory, 'server.js'), server);
}
