import './use-docker-driver.ts';
import '../kind-files.test.ts';
