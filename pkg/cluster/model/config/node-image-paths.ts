/** Where the node image has the scripts of deploy/node. */
export const imageScriptsDirectory = '/usr/lib/coxswain/scripts';
/** Where the node image has its extracted node package, which is the only entry. */
export const imagePackagesDirectory = '/usr/lib/coxswain/node_modules';
