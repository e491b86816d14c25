import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';

const loadsFile = /loadSync\)\(`\$\{__dirname\}\/\.\.\/proto\/rpc\.proto`/;

/** An esbuild plugin. The etcd3 package reads its .proto files when it loads; a bundle gets their parsed form. */
export const etcd3Protos = {
  name: 'etcd3-protos',
  setup({ onLoad }) {
    onLoad({ filter: /[\\/]etcd3[\\/]lib[\\/]connection-pool\.js$/ }, ({ path: file }) => {
      const source = readFileSync(file, 'utf8');
      if (!loadsFile.test(source))
        throw new Error(`${file} no longer loads rpc.proto as deploy/etcd3-protos.mjs expects`);
      const { Root } = createRequire(file)('protobufjs');
      const root = new Root().loadSync(path.join(file, '../../proto/rpc.proto'), { keepCase: true });
      return { contents: source.replace(loadsFile, () => `fromJSON)(${JSON.stringify(root.toJSON())}`) };
    });
  },
};
