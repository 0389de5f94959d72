import './linked-records.test.js';
