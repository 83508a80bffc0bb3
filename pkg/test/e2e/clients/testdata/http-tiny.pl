use strict;
use warnings;
use HTTP::Tiny;
use JSON;

my $http = HTTP::Tiny->new;
my $server = 'http://rest.ensembl.org';

sub get {
  my ($path, $type) = @_;
  my $response = $http->get($server . $path, { headers => { 'Content-type' => $type } });
  die "$path: $response->{status} $response->{reason}\n" unless $response->{success};
  return $response->{content};
}

my $gene = decode_json(get('/lookup/id/ENSG00000157764?expand=1', 'application/json'));
print "gene $gene->{canonical_transcript} ", scalar @{ $gene->{Transcript} }, "\n";

sub post {
  my ($path, $body) = @_;
  my $response = $http->request('POST', $server . $path, {
    headers => { 'Content-type' => 'application/json', 'Accept' => 'application/json' },
    content => encode_json($body),
  });
  die "POST: $response->{status}\n" unless $response->{success};
  return decode_json($response->{content});
}

my $batch = post('/lookup/id', { ids => [ 'ENSG00000157764', 'ENSG00000000000' ] });
print "batch $batch->{ENSG00000157764}{display_name} ", $batch->{ENSG00000000000} // 'none', "\n";

my $vep = post('/vep/homo_sapiens/region', { variants => [ '7  55304  rs56116432 A G . . .' ] })->[0];
print "vep $vep->{most_severe_consequence} ", scalar(grep { $_->{gene_symbol} eq 'BRAF' } @{ $vep->{transcript_consequences} }), "\n";
my $variant = decode_json(get('/variation/human/rs56116432?phenotypes=1', 'application/json'));
print "variant $variant->{MAF}\n";

print get('/sequence/id/ENST00000288602?type=protein', 'text/x-fasta');
print get('/overlap/region/human/7:41000-57000?feature=gene;feature=transcript', 'text/x-gff3');

my $failure = $http->get("$server/lookup/id/ENSG00000000000", { headers => { 'Content-type' => 'application/json' } });
print "error $failure->{status} ", decode_json($failure->{content})->{error}, "\n";
