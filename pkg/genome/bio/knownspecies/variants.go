package knownspecies

import (
	"slices"
	"strings"
)

// withVariants lists the species that have known variants in release 115.
var withVariants = strings.Fields(`
	bos_taurus canis_lupus_familiaris canis_lupus_familiarisboxer capra_hircus danio_rerio equus_caballus felis_catus
	felis_catus_abyssinian gallus_gallus gallus_gallus_gca000002315v5 homo_sapiens monodelphis_domestica mus_musculus
	ornithorhynchus_anatinus ovis_aries ovis_aries_texel rattus_norvegicus sus_scrofa tetraodon_nigroviridis

	arabidopsis_thaliana brachypodium_distachyon helianthus_annuus hordeum_vulgare malus_domestica_golden
	oryza_glaberrima oryza_glumipatula oryza_indica oryza_sativa solanum_lycopersicum sorghum_bicolor triticum_aestivum
	triticum_aestivum_arinalrfor triticum_aestivum_jagger triticum_aestivum_julius triticum_aestivum_lancer
	triticum_aestivum_mace triticum_aestivum_mattis triticum_aestivum_norin61 triticum_aestivum_stanley
	triticum_turgidum zea_mays

	aedes_aegypti_lvpagwg anopheles_arabiensis anopheles_culicifacies anopheles_epiroticus anopheles_farauti
	anopheles_funestus anopheles_gambiae anopheles_melas anopheles_merus anopheles_minimus anopheles_sinensis
	anopheles_stephensi anopheles_stephensi_indian lutzomyia_longipalpis phlebotomus_papatasi

	fusarium_oxysporum puccinia_graminis puccinia_graminisug99 saccharomyces_cerevisiae schizosaccharomyces_pombe
	verticillium_dahliaejr2 zymoseptoria_tritici phaeodactylum_tricornutum phytophthora_infestans`)

// sometimesWithVariants lists further species that have them: first those whose VCF files Ensembl's own server reads,
// and then some that had a database in an earlier release.
var sometimesWithVariants = strings.Fields(`
	anas_platyrhynchos anas_platyrhynchos_platyrhynchos bison_bison_bison bos_grunniens callithrix_jacchus
	camelus_dromedarius cavia_porcellus chlorocebus_sabaeus ciona_intestinalis clupea_harengus coturnix_japonica
	dicentrarchus_labrax drosophila_melanogaster ficedula_albicollis macaca_fascicularis macaca_mulatta
	manacus_vitellinus meleagris_gallopavo microcebus_murinus microtus_ochrogaster neovison_vison nomascus_leucogenys
	oncorhynchus_mykiss oreochromis_niloticus oryctolagus_cuniculus pan_troglodytes parus_major
	peromyscus_maniculatus_bairdii pongo_abelii salmo_salar sander_lucioperca seriola_dumerili taeniopygia_guttata

	canis_familiaris ixodes_scapularis ovis_aries_rambouillet vitis_vinifera`)

// HasVariants reports whether Ensembl has known variants for a species, whatever a copy of its download site shows.
func HasVariants(productionName string) bool {
	return slices.Contains(withVariants, strings.ToLower(productionName))
}

// SometimesHasVariants reports whether any of Ensembl's releases is known to have them.
func SometimesHasVariants(productionName string) bool {
	return HasVariants(productionName) || slices.Contains(sometimesWithVariants, strings.ToLower(productionName))
}
