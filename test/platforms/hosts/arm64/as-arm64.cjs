// Preload this to make Coxswain build for arm64 on an x86-64 host, under with-emulator.sh.
const childProcess = require('node:child_process');

Object.defineProperty(process, 'arch', { value: 'arm64' });

// qemu-user has several threads, so it cannot join a mount namespace. The host's nsenter takes the place of the nodes'.
const { spawn } = childProcess;
childProcess.spawn = (program, args, options) => {
  const isNsenter = args?.[0] === '--library-path' && args[2].endsWith('/usr/bin/nsenter');
  return isNsenter ? spawn('nsenter', args.slice(3), options) : spawn(program, args, options);
};
