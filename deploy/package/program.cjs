// The npm package exports this file as dist/coxswain.cjs and dist/coxswain/COMMAND.cjs.
const path = require('node:path');
const bundle = path.join(require('./unpack.cjs').installation(), 'dist/coxswain.cjs');
process.argv[1] = bundle;
require(bundle);
