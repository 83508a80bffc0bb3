// Entry point of the variant page.
import './panel.js';
