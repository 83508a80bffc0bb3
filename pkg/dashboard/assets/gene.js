// Entry point of the gene page.
import './panel.js';
