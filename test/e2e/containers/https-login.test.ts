import './use-docker-driver.ts';
import '../https-login/https-login.test.ts';
