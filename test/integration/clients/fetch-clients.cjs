const { spawnSync } = require('node:child_process');
const path = require('node:path');

/** Fetches what no package manager installs. The tests of a client that cannot be fetched are skipped, and say so. */
module.exports = () => {
  for (const script of ['fetch-javascript.sh', 'fetch-client-go.sh'])
    spawnSync(path.join(__dirname, script), { stdio: 'inherit' });
};
