import './use-docker-driver.ts';
import '../charts.test.ts';
