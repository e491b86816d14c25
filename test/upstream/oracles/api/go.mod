// The root of the module. Each Kubernetes version has its own module file, which -modfile selects.
module coxswain.test/api
