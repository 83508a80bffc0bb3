// Entry point of the annotate page.
import './panel.js';
