const { spawnSync } = require('node:child_process');
const path = require('node:path');

/**
 * Downloads the clients that no package manager installs. If a download fails, that client's tests are reported as
 * skipped.
 */
module.exports = () => {
  for (const script of ['fetch-javascript.sh', 'fetch-client-go.sh', 'old-versions/fetch.sh'])
    spawnSync(path.join(__dirname, script), { stdio: 'inherit' });
};
