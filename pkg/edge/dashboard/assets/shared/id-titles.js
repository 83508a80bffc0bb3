// Only Node.js reads this file. A browser gets the JSON itself as a module; see sharedLists in assets.go.
import {createRequire} from 'node:module';

export default createRequire(import.meta.url)('../../../../util/textfile/idtitles/titles.json');
