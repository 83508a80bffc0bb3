// Entry point of the tables page.
import './panel.js';
