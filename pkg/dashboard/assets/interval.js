// Entry point of the interval page.
import './panel.js';
