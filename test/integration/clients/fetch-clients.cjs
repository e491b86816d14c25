const { execFileSync, spawnSync } = require('node:child_process');
const path = require('node:path');

/**
 * Downloads the clients that no package manager installs. If a download fails, that client's tests are reported as
 * skipped. Then builds those that exist only as Go libraries.
 */
module.exports = () => {
  for (const script of ['fetch-javascript.sh', 'fetch-client-go.sh', 'old-versions/fetch.sh']) {
    spawnSync(path.join(__dirname, script), { stdio: 'inherit' });
  }
  const builder = path.join(__dirname, 'build-current-clients.ts');
  execFileSync(process.execPath, ['--import', 'tsx', builder], { stdio: 'inherit' });
};
