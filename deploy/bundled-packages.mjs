/** The npm packages that the programs and the page contain. bundled-packages.integration.test.ts compares them with what esbuild puts there. */
export const bundledPackages = [
  '@grpc/grpc-js',
  '@grpc/proto-loader',
  'asn1js',
  'buffer',
  'commander',
  'dns-packet',
  'dockerode',
  'etcd3',
  'ip-address',
  'jose',
  'pino',
  'pino-pretty',
  'preact',
  'protobufjs',
  're2js',
  'tar',
  'tweetnacl',
  'ws',
  'yaml',
];

/** A lock file with nothing but these packages and what they need, in the versions of `lock`. */
export function lockedPart(lock, names) {
  const found = {};
  const add = (name, from) => {
    let folder = from;
    while (folder !== '' && lock.packages[`${folder}node_modules/${name}`] === undefined)
      folder = folder.slice(0, folder.lastIndexOf('node_modules/'));
    const place = `${folder}node_modules/${name}`;
    const entry = lock.packages[place];
    // Optional packages for other systems are not in the lock file.
    if (entry === undefined || found[place] !== undefined) return;
    const published = entry.name ?? name;
    // Without an address, npm asks for all versions of each package first. It takes the configured registry in place of this one.
    const resolved = `https://registry.npmjs.org/${published}/-/${published.split('/').at(-1)}-${entry.version}.tgz`;
    found[place] = { ...entry, resolved, dev: undefined };
    for (const needed of Object.keys({ ...entry.dependencies, ...entry.optionalDependencies }))
      add(needed, `${place}/`);
  };
  for (const name of names) add(name, '');
  const wanted = lock.packages[''].devDependencies;
  const dependencies = Object.fromEntries(names.map((name) => [name, wanted[name]]));
  return { lockfileVersion: 3, requires: true, packages: { '': { dependencies }, ...found } };
}
