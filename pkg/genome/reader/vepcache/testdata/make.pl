#!/usr/bin/perl
# Writes the small VEP caches beside it: perl make.pl
# Their genes are made up. The objects have the fields of Ensembl's own caches.
use strict;
use warnings;
use Storable qw(nstore_fd);
use Compress::Zlib qw(memGzip);
use File::Path qw(make_path);

sub store {
  my ($file, $data) = @_;
  open(my $out, '|-', "gzip -n9 > $file") or die $!;
  nstore_fd($data, $out);
  close $out;
}

sub text {
  my ($file, $text) = @_;
  open(my $out, '>:raw', $file) or die $!;
  print $out $text;
  close $out;
}

my %slice = (7 => bless({start => 1, end => 2000000, strand => 1, seq_region_name => 7}, 'Bio::EnsEMBL::Slice'));
sub exon { my ($start, $end, $phase) = @_; bless {start => $start, end => $end, phase => $phase, strand => 1}, 'Bio::EnsEMBL::Exon' }
sub attribute { bless {code => $_[0], value => $_[1]}, 'Bio::EnsEMBL::Attribute' }
sub sequence { bless {primary_seq => bless({seq => $_[0], length => length $_[0]}, 'Bio::PrimarySeq')}, 'Bio::Seq' }

# SIFT calls each change of residue 2 to C deleterious, with the score 0.05, and knows no others.
my $scores = 'VEP' . join '', map { my $at = $_; map { pack 'v', $at == 2 && $_ eq 'C' ? 1 << 14 | 50 : 0xFFFF } split //, 'ACDEFGHIKLMNPQRSTVWY' } 1 .. 4;
my $sift = bless {analysis => 'sift', matrix => memGzip($scores), matrix_compressed => 1}, 'Bio::EnsEMBL::Variation::ProteinFunctionPredictionMatrix';

# Two exons of 10 and 12 bases: 3 before the coding part, 15 in it, 4 after it.
my @exons = (exon(1001, 1010, -1), exon(2001, 2012, 1));
my $coding = bless {
  stable_id => 'ENST1', version => 4, dbID => 1, biotype => 'protein_coding', source => 'havana', is_canonical => 1,
  start => 1001, end => 2012, strand => 1, slice => $slice{7}, cdna_coding_start => 4, cdna_coding_end => 18,
  _trans_exon_array => \@exons, _gene => bless({stable_id => 'ENSG1', start => 1001, end => 2012, strand => 1}, 'Bio::EnsEMBL::Gene'),
  _gene_stable_id => 'ENSG1', _gene_version => 2, _gene_symbol => 'MADEUP1', _gene_symbol_source => 'HGNC', _gene_hgnc_id => 'HGNC:1', _gene_phenotype => 1,
  _ccds => 'CCDS1.1', _refseq => 'NM_1.1,NM_2.1', _protein => 'ENSP1', _swissprot => 'P1.1', _trembl => '-', _uniparc => 'UPI1', _uniprot_isoform => 'P1-1',
  attributes => [attribute('TSL', 'tsl1'), attribute('MANE_Select', 'NM_1.1')],
  translation => bless({stable_id => 'ENSP1', version => 3, start_exon => $exons[0], end_exon => $exons[1], start => 4, end => 8}, 'Bio::EnsEMBL::Translation'),
  _variation_effect_feature_cache => {
    codon_table => 1, peptide => 'MUKA', translateable_seq => 'ATGTGAAAAGCATAA', five_prime_utr => sequence('CCC'), three_prime_utr => sequence('GGGG'),
    protein_function_predictions => {sift => $sift, polyphen_humvar => undef},
    protein_features => [bless {start => 2, end => 3, hseqname => 'PF1', analysis => bless({_display_label => 'Pfam'}, 'Bio::EnsEMBL::Analysis')}, 'Bio::EnsEMBL::ProteinFeature'],
    seq_edits => [bless {code => '_selenocysteine', start => 2, end => 2, alt_seq => 'U'}, 'Bio::EnsEMBL::SeqEdit'],
  },
}, 'Bio::EnsEMBL::Transcript';
$coding->{translation}{transcript} = $coding;

sub plain {
  my ($id, $number, $start, $end, %more) = @_;
  bless {
    stable_id => $id, dbID => $number, start => $start, end => $end, strand => -1, slice => $slice{7}, _ccds => '-',
    biotype => 'miRNA', _gene_stable_id => "G$id", _trans_exon_array => [exon($end - 99, $end, -1), exon($start, $start + 99, -1)],
    attributes => [attribute('miRNA', '4-26')], _variation_effect_feature_cache => {codon_table => 1, translateable_seq => ''}, %more,
  }, 'Bio::EnsEMBL::Transcript';
}
my $long = plain('ENST2', 2, 999001, 1001000);
my $broken = plain('ENST3', 3, 5000, 6000, strand => 0);

my $info = "# CACHE UPDATED\nspecies\thomo_sapiens\nassembly\tGRCh38\nsift\tb\nregulatory\t1\nsource_dbSNP\t156\n";
my $columns = "variation_name,failed,somatic,start,end,allele_string,strand,minor_allele,minor_allele_freq,clin_sig,phenotype_or_disease,pubmed,AFR,gnomADe";

my $dir = 'homo_sapiens/110_GRCh38';
make_path("$dir/7");
text("$dir/info.txt", $info . "variation_cols\t$columns\n");
text("$dir/chr_synonyms.txt", "7\tCM000669.2\nNC_000007.14\t7\n8\tCM000670.2\n");
store("$dir/7/1-1000000.gz", {7 => [$coding, $broken, $long]});
store("$dir/7/1000001-2000000.gz", {7 => [$long]});

my $matrix = bless {
  stable_id => 'ENSPFM1', elements => {1 => {A => 8, C => 0, G => 0, T => 0}, 2 => {A => 2, C => 2, G => 2, T => 2}},
  associated_transcription_factor_complexes => [map { bless {display_name => $_}, 'Bio::EnsEMBL::Funcgen::TranscriptionFactorComplex' } qw(ABC1::DEF2 GHI3)],
}, 'Bio::EnsEMBL::Funcgen::BindingMatrix';
store("$dir/7/1-1000000_reg.gz", {7 => {
  RegulatoryFeature => [bless {stable_id => 'ENSR1', dbID => 1, start => 900, end => 1100, strand => 0, feature_type => 'enhancer'}, 'Bio::EnsEMBL::Funcgen::RegulatoryFeature'],
  MotifFeature => [bless {stable_id => 'ENSM1', dbID => 1, start => 1005, end => 1006, strand => -1, binding_matrix => $matrix, _variation_effect_feature_cache => {seq => 'AC'}}, 'Bio::EnsEMBL::Funcgen::MotifFeature'],
}});

my @variants = (
  'rs3   1005  A/C/G  C 0.0120 benign,likely_benign 1 123,456 C:0.02,G:0.1 C:0.5',
  'rs1 1  1001 1008 TTTTTTTT/-',
  'COSV1  1 1007 1006 COSMIC_MUTATION',
  'rs2   1009  T/C -1',
);
text("$dir/7/v", join('', map {"$_\n"} @variants));
system("gzip -n9 < $dir/7/v > $dir/7/1-1000000_var.gz") == 0 or die;
unlink "$dir/7/v";

# A RefSeq cache has transcripts more than once, and others than RefSeq's.
$dir = 'homo_sapiens_refseq/110_GRCh38';
make_path("$dir/7");
text("$dir/info.txt", $info);
store("$dir/7/1-1000000.gz", {7 => [
  plain('NM_1.1', 5, 3000, 4000, source => 'BestRefSeq', _gene_stable_id => 11, _gene_symbol => undef),
  plain('NM_1.1', 9, 3000, 4000, source => 'ensembl', _gene_stable_id => 11, _gene_symbol => 'MADEUP1'),
  plain('NM_2.1', 7, 3000, 4000, source => 'BestRefSeq', _gene_stable_id => 11, _gene_symbol => undef),
  plain('NM_2.1', 6, 3000, 4000, source => 'BestRefSeq', _gene_stable_id => 11, _gene_symbol => undef),
  plain('NM_2.1', 2, 8000, 9000, source => 'BestRefSeq', _gene_stable_id => 12, _gene_symbol => undef),
  plain('ENSESTT1', 8, 3000, 4000, source => 'ensembl', _gene_stable_id => 'ENSESTG1'),
]});

# A merged cache has both, and says of each where it comes from.
$dir = 'homo_sapiens_merged/110_GRCh38';
make_path("$dir/7");
text("$dir/info.txt", $info);
store("$dir/7/1-1000000.gz", {7 => [
  plain('ENST9', 9, 3000, 4000, _source_cache => 'Ensembl'), plain('NM_9.1', 10, 3000, 4000, _source_cache => 'RefSeq', source => 'BestRefSeq'),
]});
